// Runs a program under a lock. Neither the program nor its descendants may outlast a lost lock or an interrupted tool.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lock } from '@understudy/client';
import { CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { passOutput } from '../program-output.js';
import { ProcessTree, startWatchdog } from './process-tree.js';

/** The time between SIGTERM and SIGKILL once the lock is lost. The next holder may be running already. */
export const LOSS_GRACE_MS = 2000;
const POLL_MS = 100;
/** A list, so that the programs under a nested lock keep the mark of the outer one. */
const MARKS = 'UNDERSTUDY_LOCK_RUNS';

/** @throws CtlError if the program fails while the lock is held. The caller reports a lost lock */
export async function runProgram(io: Io, words: readonly string[], lock: Lock): Promise<void> {
  const [program, ...args] = words as [string, ...string[]];
  const mustStop = AbortSignal.any([io.interrupted, lock.lostSignal]);
  if (lock.lostSignal.aborted) return;
  if (io.interrupted.aborted) throw new CtlError(ExitCode.interrupted, `interrupted; ${program} was not run`);
  const mark = randomUUID();
  const env: Record<string, string | undefined> = { ...io.env, [MARKS]: [io.env[MARKS] ?? [], mark].flat().join() };
  for (const name of ['UNDERSTUDY', 'ETCD']) {
    env[`${name}_LOCK_KEY`] = lock.key;
    env[`${name}_LOCK_REV`] = String(lock.fencingToken);
  }
  const dismissWatchdog = startWatchdog(mark);
  try {
    const { terminal } = io;
    const outputs = [terminal?.isStdout, terminal?.isStderr].map((isTerminal) => (isTerminal ? 'inherit' : 'pipe'));
    const child = spawn(program, args, { env, stdio: ['inherit', ...outputs] });
    const tree = new ProcessTree(child, mark);
    // If this process cannot wait any longer, the program must not continue without the lock.
    const kill = (): void => void tree.kill();
    process.once('exit', kill);
    passOutput(child, io);
    const closed = new Promise<CtlError | undefined>((resolve) => {
      child.once('error', (error) => resolve(new CtlError(ExitCode.error, whyNotStarted(program, error))));
      child.once('close', (code, signal) => resolve(failureOf(code, signal)));
    });
    const takeBackCtrlC = terminal?.lendCtrlC();
    await settledOrAborted(closed, mustStop);
    // A shell that ends at Ctrl-C leaves its background jobs running.
    const wasPressed = takeBackCtrlC?.();
    if (mustStop.aborted || (await wasPressed)) await stop(tree, lock.lostSignal, program, lineWriter(io.stderr));
    await settledOrAborted(closed, lock.lostSignal);
    process.removeListener('exit', kill);
    if (lock.lostSignal.aborted) {
      // A process that could not be found or killed may keep the output open.
      await settledOrAborted(closed, AbortSignal.timeout(LOSS_GRACE_MS));
      for (const output of [child.stdout, child.stderr]) output?.destroy();
      child.unref();
      return;
    }
    const failure = await closed;
    if (failure !== undefined) throw failure;
  } finally {
    dismissWatchdog();
  }
}

/** Resolves when all processes have ended. They may take their time for as long as the lock is held. */
async function stop(tree: ProcessTree, lost: AbortSignal, program: string, say: (line: string) => void): Promise<void> {
  tree.terminate();
  while (!lost.aborted && tree.running().length > 0) await sleep(POLL_MS);
  if (!lost.aborted) return;
  say(`The lock is lost. Stopping ${program} and the processes that it has started.`);
  const deadlineMs = performance.now() + LOSS_GRACE_MS;
  while (performance.now() < deadlineMs && tree.running().length > 0) await sleep(POLL_MS);
  const refused = tree.kill();
  if (refused.length > 0)
    say(`Warning: no permission to kill process ${refused.join(', ')}, which runs without the lock`);
}

function settledOrAborted(work: Promise<unknown>, signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return Promise.race([work, new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }))]);
}

function whyNotStarted(program: string, { code, message }: NodeJS.ErrnoException): string {
  return code === 'ENOENT' ? `the program ${JSON.stringify(program)} was not found` : message;
}

/** The exit code is that of the program; if a signal ended it, 128 plus the signal's number, as in a shell. */
function failureOf(code: number | null, signal: NodeJS.Signals | null): CtlError | undefined {
  if (code === 0) return undefined;
  if (signal === null) return new CtlError(code ?? ExitCode.error, `exit status ${code}`);
  return new CtlError(128 + constants.signals[signal], `signal: ${signal}`);
}
