// Runs the operator's command that stops etcd.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';

/** Its output goes to stderr. `signal` ends it. Resolves with the error to report, or with null if it has succeeded. */
export async function runStopCommand(command: string, io: Io, signal: AbortSignal): Promise<CtlError | null> {
  const child = spawn(command, { shell: true, env: io.env, signal, stdio: ['inherit', 'pipe', 'pipe'] });
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', io.stderr);
    // A process that the command leaves behind must not keep ctl running.
    signal.addEventListener('abort', () => output.destroy());
  }
  const failure = await once(child, 'exit').then(
    ([code, killedBy]) => (code === 0 ? null : (killedBy ?? `exit code ${code}`)),
    describeError,
  );
  if (failure === null) return null;
  const next = 'run "ctl migrate cutover" again, or start etcd and run "ctl migrate abort"';
  return new CtlError(
    ExitCode.error,
    `--stop-command failed (${failure}). etcd stays fenced, and this cluster closed: ${next}`,
  );
}
