/** Room on the system's volumes. */
import { randomFillSync } from 'node:crypto';
import { open, rm, statfs } from 'node:fs/promises';

/** Small: once glibc has freed a large block, it keeps more unused memory. */
const CHUNK_BYTES = 64 * 1024;

/** Infinity on a file system that reports no size, as some on a network or in user space do. */
export async function freeBytes(folder: string): Promise<number> {
  // Blocks are counted in `frsize`, which older Node versions omit. On Docker Desktop's shared folders, `bsize` is larger.
  const { bavail, blocks, bsize, frsize } = await statfs(folder);
  return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * (frsize || bsize);
}

/** Writes the whole file, since a sparse one takes no room. */
export async function reserveFile(path: string, length: number, mode: number, signal?: AbortSignal): Promise<void> {
  try {
    await writeNoise(path, length, mode, signal);
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  }
}

/** Random, since some file systems compress files, or store equal blocks once. */
async function writeNoise(path: string, length: number, mode: number, signal?: AbortSignal): Promise<void> {
  const file = await open(path, 'w', mode);
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let left = length; left > 0;) {
      signal?.throwIfAborted();
      left -= (await file.write(randomFillSync(chunk), 0, Math.min(left, chunk.length))).bytesWritten;
    }
    await file.sync();
  } finally {
    await file.close();
  }
}
