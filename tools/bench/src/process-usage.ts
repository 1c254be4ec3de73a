/** CPU time and memory of a process, as the kernel accounts them in /proc. Linux only. */
import { readFileSync } from 'node:fs';

/** USER_HZ, which Linux fixes at 100 for every architecture that Node runs on. */
const TICKS_PER_SECOND = 100;
/** Where the user time is in a `stat` file, after the command; the system time follows it. */
const OWN_TIME_FIELD = 11;
const CHILDREN_TIME_FIELD = 13;

export interface ProcessUsage {
  /** User and system time since the process began. */
  readonly cpuMs: number;
  readonly rssBytes: number;
}

export function processUsage(pid: number): ProcessUsage {
  return { cpuMs: cpuMsIn(`/proc/${pid}/stat`, OWN_TIME_FIELD), rssBytes: memoryKb(pid, 'VmRSS') * 1024 };
}

export const totalCpuMs = (pids: readonly number[]): number =>
  pids.reduce((sum, pid) => sum + processUsage(pid).cpuMs, 0);

/** The largest resident size that any of the processes has had since it began. */
export const peakMemoryMb = (pids: readonly number[]): number =>
  Math.max(...pids.map((pid) => memoryKb(pid, 'VmHWM'))) / 1024;

function memoryKb(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1] ?? 0);
}

/** In Node, this thread runs the event loop. */
export const mainThreadCpuMs = (pid: number): number => cpuMsIn(`/proc/${pid}/task/${pid}/stat`, OWN_TIME_FIELD);

/** Of all processes that this one has started and that have ended. */
export const endedChildrenCpuMs = (): number => cpuMsIn('/proc/self/stat', CHILDREN_TIME_FIELD);

function cpuMsIn(file: string, field: number): number {
  const stat = readFileSync(file, 'utf8');
  // The second field is the command in parentheses, which may contain spaces, so the fields after it are counted.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[field]) + Number(fields[field + 1])) * 1000) / TICKS_PER_SECOND;
}

/** Busy time of the whole machine since boot, all cores added up; what its host took of it counts. */
export function machineBusyMs(): number {
  const { user, nice, system, irq, softirq, steal } = machineTimesMs();
  return user + nice + system + irq + softirq + steal;
}

/** Time since boot in which a core had work but the host did not run it, summed over all cores. */
export const machineStolenMs = (): number => machineTimesMs().steal;

function machineTimesMs(): Record<'user' | 'nice' | 'system' | 'irq' | 'softirq' | 'steal', number> {
  const [line] = readFileSync('/proc/stat', 'utf8').split('\n');
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = (line ?? '')
    .split(/\s+/)
    .slice(1)
    .map((ticks) => (Number(ticks) * 1000) / TICKS_PER_SECOND);
  return { user, nice, system, irq, softirq, steal };
}
