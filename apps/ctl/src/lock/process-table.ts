// Reads the running processes of this machine: from /proc on Linux, and from `ps` elsewhere. The reads are synchronous,
// since they are also needed while this process exits.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  /** Unlike the pid, a later process never gets it. */
  readonly identity: string;
}

export const HAS_PROC = process.platform === 'linux';
/** The index of the start time among the fields of /proc/PID/stat that follow the name. */
const START_FIELD = 19;

/** Omits processes that have ended and only wait for their parent. Empty if the system has no list, as on Windows. */
export function runningProcesses(): RunningProcess[] {
  return HAS_PROC ? fromProc() : fromPs();
}

/** The environment that the process has started with. Empty if this user cannot read it. */
export function environmentOf(pid: number): string {
  return HAS_PROC ? readOrEmpty(`/proc/${pid}/environ`) : '';
}

function fromProc(): RunningProcess[] {
  let names: string[];
  try {
    names = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
  return names.flatMap((pid) => {
    const stat = readOrEmpty(`/proc/${pid}/stat`);
    // The name is in parentheses, and may contain any character.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return ifRunning(pid, fields[1], fields[0], fields[START_FIELD]);
  });
}

function fromPs(): RunningProcess[] {
  const columns = ['pid=', 'ppid=', 'stat=', 'lstart='].flatMap((column) => ['-o', column]);
  const { stdout } = spawnSync('/bin/ps', ['-A', ...columns], { encoding: 'utf8' });
  return (stdout ?? '').split('\n').flatMap((line) => {
    const [pid, parent, state, ...start] = line.trim().split(/\s+/);
    return ifRunning(pid, parent, state, start.join(' '));
  });
}

function ifRunning(pid?: string, parent?: string, state?: string, start?: string): RunningProcess[] {
  if (!state || state.startsWith('Z')) return [];
  return [{ pid: Number(pid), parent: Number(parent), identity: `${pid} ${start}` }];
}

/** A process may end at any time. */
function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
