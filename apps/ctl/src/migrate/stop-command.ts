// Runs the operator's command that stops etcd.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import type { Move } from './move.js';

/** Its output goes to stderr. `signal` ends it. Resolves with the error to report, or with null if it has succeeded. */
export async function runStopCommand(
  command: string,
  { io, reporter }: Pick<Move, 'io' | 'reporter'>,
  signal: AbortSignal,
): Promise<CtlError | null> {
  if (signal.aborted) return new CtlError(ExitCode.error, '--stop-command was not run');
  const child = spawn(command, { shell: true, env: io.env, stdio: ['inherit', 'pipe', 'pipe'] });
  const cancel = (): void => {
    if (child.pid !== undefined) terminateTree(child.pid);
    child.unref();
    reporter.warn('--stop-command was canceled, and may have stopped members of etcd; check which of them run');
  };
  signal.addEventListener('abort', cancel);
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', io.stderr);
    // A process that the command leaves behind must not keep ctl running.
    signal.addEventListener('abort', () => output.destroy());
  }
  const failure = await once(child, 'exit').then(
    ([code, killedBy]) => (code === 0 ? null : (killedBy ?? `exit code ${code}`)),
    describeError,
  );
  signal.removeEventListener('abort', cancel);
  if (failure === null) return null;
  const next =
    'run "ctl migrate cutover" again, with --etcd-stopped if every member has stopped; or start etcd and run "ctl migrate abort"';
  return new CtlError(
    ExitCode.error,
    `--stop-command failed (${failure}). etcd stays fenced, and this cluster closed: ${next}`,
  );
}

/**
 * Ends a shell with its descendants; without Linux's /proc, only `root` gets the signal. A process group would be
 * simpler, but Node.js creates one only with a new session, in which ssh and sudo cannot ask for a password.
 */
function terminateTree(root: number): void {
  const processes = (attempt(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);
  const parents = new Map(processes.map((pid) => [pid, parentOf(pid)]));
  const terminate = (pid: number): void => {
    // The parent comes first, or it would go on to its next command.
    attempt(() => process.kill(pid));
    for (const [child, parent] of parents) if (parent === pid) terminate(child);
  };
  terminate(root);
}

function parentOf(pid: number): number {
  const status = attempt(() => readFileSync(`/proc/${pid}/status`, 'latin1'));
  return Number(status?.match(/^PPid:\s*(\d+)/m)?.[1]);
}

/** A process may have exited, or belong to another user. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
