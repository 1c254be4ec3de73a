// A program and all its descendants. They get no process group of their own, because Node can only make one in a new
// session, which has no terminal. A descendant is found through its parent, or by a mark in its environment if its parent
// has ended.
import { type ChildProcess, spawn } from 'node:child_process';
import { environmentOf, HAS_PROC, runningProcesses } from './process-table.js';

export class ProcessTree {
  readonly #root: ChildProcess;
  readonly #mark: string;
  /** The identities of the members that were found. A member stays one when its parent ends. */
  readonly #known = new Set<string>();

  /** `mark` is a unique text in the environment of `root`. */
  constructor(root: ChildProcess, mark: string) {
    this.#root = root;
    this.#mark = mark;
  }

  /** The pids of the members that run now, each parent before its children. */
  running(): number[] {
    const all = runningProcesses();
    const { pid: root, exitCode, signalCode } = this.#root;
    const members = new Set(root !== undefined && exitCode === null && signalCode === null ? [root] : []);
    const found = new Map<number, number>();
    const children = new Map<number, number[]>();
    for (const { pid, parent, identity } of all) {
      if (this.#known.has(identity) || environmentOf(pid).includes(this.#mark)) found.set(pid, parent);
      if (children.get(parent)?.push(pid) === undefined) children.set(parent, [pid]);
    }
    for (const [pid, parent] of found) if (!found.has(parent)) members.add(pid);
    // The loop also visits what it adds.
    for (const member of members) for (const child of children.get(member) ?? []) members.add(child);
    for (const { pid, identity } of all) if (members.has(pid)) this.#known.add(identity);
    return [...members];
  }

  /** Sends SIGTERM to every member. SIGCONT follows, since a stopped process cannot handle it. */
  terminate(): void {
    const members = this.running();
    for (const pid of members) send(pid, 'SIGTERM');
    for (const pid of members) send(pid, 'SIGCONT');
  }

  /** Sends SIGKILL to every member. Returns the pids that this user may not signal. */
  kill(): number[] {
    const tried = new Set<number>();
    const refused: number[] = [];
    // A member may start another one between the search and the signal.
    for (let hasKilled = true; hasKilled;) {
      hasKilled = false;
      for (const pid of this.running().filter((member) => !tried.has(member))) {
        tried.add(pid);
        if (send(pid, 'SIGKILL')) hasKilled = true;
        else refused.push(pid);
      }
    }
    return refused;
  }
}

/** False if this user may not signal the process. */
function send(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EPERM';
  }
}

/** Waits for a line. If its input ends without one, it kills the marked processes until it finds none. */
const WATCHDOG = `read -r _ && exit
for _ in 1 2 3 4 5 6 7 8 9 10; do
  pids=$(grep -lF "$1" /proc/[0-9]*/environ | cut -d/ -f3)
  [ -n "$pids" ] || exit
  kill -KILL $pids
done`;

/**
 * Starts a process that kills those with `mark` in their environment if this process is killed, and so cannot do it itself.
 * It needs Linux and a shell. Returns the function that dismisses it.
 */
export function startWatchdog(mark: string): () => void {
  if (!HAS_PROC) return () => undefined;
  // In a session of its own, it gets no signal from the terminal.
  const watchdog = spawn('/bin/sh', ['-c', WATCHDOG, 'lock-watchdog', mark], {
    detached: true,
    env: { PATH: process.env['PATH'] },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  for (const emitter of [watchdog, watchdog.stdin]) emitter.on('error', () => undefined);
  return () => void watchdog.stdin.end('\n');
}
