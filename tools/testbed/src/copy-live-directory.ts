/** Copies a directory that is in use. A plain copy fails if a file is renamed meanwhile, and may mix two states. */
import { cpSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { PATIENCE_MS, TimeoutError } from './wait-until.js';

/**
 * Replaces `to` by what `from` contains at one moment, like a disk snapshot. The process `writerPid` is frozen meanwhile.
 * A writer in this process needs no pid, since the copy is synchronous.
 */
export function copyLiveDirectory(from: string, to: string, writerPid?: number): void {
  const deadline = performance.now() + PATIENCE_MS;
  if (writerPid !== undefined) process.kill(writerPid, 'SIGSTOP');
  try {
    // The writer's threads still finish the file operations that they have begun.
    while (!copyIfUnchanged(from, to)) {
      if (performance.now() > deadline) throw new TimeoutError(`${from} kept changing for ${PATIENCE_MS} ms`);
    }
  } finally {
    if (writerPid !== undefined) process.kill(writerPid, 'SIGCONT');
  }
}

function copyIfUnchanged(from: string, to: string): boolean {
  rmSync(to, { recursive: true, force: true });
  try {
    const before = listingOf(from);
    cpSync(from, to, { recursive: true });
    return listingOf(from) === before;
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' && path !== from) return false;
    throw error;
  }
}

function listingOf(folder: string): string {
  const lines = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { ino, size, mtimeMs } = lstatSync(join(folder, name));
    return `${name} ${ino} ${size} ${mtimeMs}`;
  });
  return lines.join('\n');
}
