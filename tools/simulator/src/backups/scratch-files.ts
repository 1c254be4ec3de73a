/** Keeps the temporary file of a restore in memory. On the system's disk, its many small reads take most of a run's time. */
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

export const SCRATCH_FOLDER = '/simulated-scratch';

/** During `run`, `open` and `rm` of `node:fs/promises` simulate that folder. */
export async function withScratchFiles<T>(run: () => Promise<T>): Promise<T> {
  const { open, rm } = fs;
  const isScratch = (path: unknown): boolean => String(path).startsWith(SCRATCH_FOLDER);
  Object.assign(fs, {
    open: async (...args: Parameters<typeof open>) => (isScratch(args[0]) ? new ScratchFile() : open(...args)),
    rm: async (...args: Parameters<typeof rm>) => (isScratch(args[0]) ? undefined : rm(...args)),
  });
  syncBuiltinESMExports();
  try {
    return await run();
  } finally {
    Object.assign(fs, { open, rm });
    syncBuiltinESMExports();
  }
}

/** The part of `FileHandle` that a restore uses. */
class ScratchFile {
  private content = Buffer.alloc(0);

  async write(bytes: Uint8Array, offset: number, length: number, position: number): Promise<{ bytesWritten: number }> {
    if (position + length > this.content.length) this.content = Buffer.concat([this.content], position + length);
    this.content.set(bytes.subarray(offset, offset + length), position);
    return { bytesWritten: length };
  }

  async read(into: Uint8Array, offset: number, length: number, position: number): Promise<{ bytesRead: number }> {
    return { bytesRead: this.content.copy(into, offset, position, position + length) };
  }

  async close(): Promise<void> {}
}
