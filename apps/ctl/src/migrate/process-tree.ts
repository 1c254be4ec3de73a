// Ends a shell together with its descendants. A process group would be simpler, but Node.js creates one only with a new
// session, in which ssh and sudo cannot ask for a password.
import { readdirSync, readFileSync } from 'node:fs';

/** Without Linux's /proc, only `root` gets the signal. */
export function terminateTree(root: number): void {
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
