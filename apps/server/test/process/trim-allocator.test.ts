import { expect, it, vi } from 'vitest';
import { anonymousBytes } from '../../src/process/anonymous-memory.js';
import { trimAllocator } from '../../src/process/trim-allocator.js';

const hasGlibc = 'glibcVersionRuntime' in (process.report.getReport() as { header: object }).header;

it.runIf(hasGlibc)('freed buffers between live ones go back to the system, without a warning', () => {
  using warn = vi.spyOn(process, 'emitWarning');
  const buffers = Array.from({ length: 2000 }, () => new Uint8Array(64 * 1024).fill(1));
  // A transfer to length 0 frees a buffer at once.
  for (const [at, { buffer }] of buffers.entries()) if (at % 20 !== 19) buffer.transfer(0);
  const before = anonymousBytes();
  trimAllocator();
  expect(before - anonymousBytes()).toBeGreaterThan(80e6);
  expect(buffers.at(-1)?.at(-1)).toBe(1);
  expect(warn).not.toHaveBeenCalled();
});
