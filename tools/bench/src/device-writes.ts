/**
 * The bytes that reach a block device, from all processes. `write_bytes` in /proc/PID/io cannot tell them: it counts a
 * whole unit of the page cache for each small append, of which the device gets only a part.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';

/** The unit of the kernel's counters, whatever the device's own sectors are. */
const SECTOR_BYTES = 512;
const WRITTEN_SECTORS_FIELD = 6;

/** Syncs the file system of `path`, and returns what its device has written since boot. Null if it has no such counter. */
export function deviceWrittenBytes(path: string): number | null {
  const { dev } = statSync(path);
  const [major, minor] = [(dev >>> 8) & 0xfff, (dev & 0xff) | ((dev >>> 12) & 0xfff00)];
  const counters = `/sys/dev/block/${major}:${minor}/stat`;
  if (!existsSync(counters)) return null;
  execFileSync('sync', ['-f', path]);
  return Number(readFileSync(counters, 'utf8').trim().split(/\s+/)[WRITTEN_SECTORS_FIELD]) * SECTOR_BYTES;
}
