// What the tests see of processes and of logs.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { ClusterLogger } from '../../src/index.js';

export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // A process whose parent has died may stay as a zombie in a container.
    return process.platform !== 'linux' || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

/** The TCP ports that a process listens on; for Linux. */
export function portsOf(pid: number): number[] {
  const sockets = readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`);
    } catch {
      return [];
    }
  });
  return readdirSync(`/proc/${pid}/net`)
    .filter((table) => /^tcp6?$/.test(table))
    .flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, 'utf8').split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields[3] === '0A' && sockets.includes(`socket:[${fields[9]}]`))
    .map((fields) => Number.parseInt(fields[1]?.split(':')[1] ?? '', 16));
}

/** Keeps warnings and errors, each as its text and the message of its error. */
export function recordingLogger(lines: string[] = []): ClusterLogger {
  const record = ({ err }: { err?: unknown }, text: string): void => void lines.push(err ? `${text}: ${err}` : text);
  return { info: () => undefined, warn: record, error: record };
}
