/**
 * A note of the process that opened the directory last. A LevelDB has the actual lock, which the system releases with the
 * process. The note only names the holder if the lock is refused, so an outdated one does no harm.
 */
import { type Disk, systemDisk } from '@understudy/store';

export function writeOpenedBy(disk: Disk, path: string): Promise<void> {
  return disk.write(path, `${process.pid}\n`, { sync: false });
}

/** `process 4711`, or `another process` if there is no note. */
export async function describeHolder(path: string, disk = systemDisk): Promise<string> {
  const note = await disk.read(path).catch(() => null);
  const pid = note === null ? '' : new TextDecoder().decode(note).trim();
  if (!/^\d+$/.test(pid)) return 'another process';
  return Number(pid) === process.pid ? `this process (${pid})` : `process ${pid}`;
}
