/// <reference lib="es2024.arraybuffer" />
import type { Stats } from 'node:fs';

// As in code-cache.ts, an import would load more.
const { closeSync, fstatSync, openSync, readSync } = process.getBuiltinModule('node:fs');

/**
 * Reads a file into memory that returns to the system when `use` ends.
 *
 * The memory of `readFileSync` is from malloc. Once glibc has freed a large block, it keeps up to twice that size of
 * unused memory for each thread. A resizable buffer has pages of its own.
 */
export function withFileBytes<Result>(path: string, use: (bytes: Buffer, stats: Stats) => Result): Result {
  const file = openSync(path, 'r');
  try {
    const stats = fstatSync(file);
    const { size } = stats;
    const memory = new ArrayBuffer(size, { maxByteLength: size });
    const bytes = Buffer.from(memory, 0, size);
    for (let at = 0; at < size;) {
      const count = readSync(file, bytes, at, size - at, at);
      if (count === 0) throw new Error(`${path} became shorter while it was read`);
      at += count;
    }
    const result = use(bytes, stats);
    memory.resize(0);
    return result;
  } finally {
    closeSync(file);
  }
}
