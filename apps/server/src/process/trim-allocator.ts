/**
 * Returns the free memory of glibc's allocator to the system. By itself, glibc returns only the end of its heap. So the
 * buffers of one burst stay resident after they are freed, although V8's heap cannot use them in the next burst.
 */

/** Null where the C library has no such call, or Node cannot make it. */
let trim: (() => void) | null | undefined;

export function trimAllocator(): void {
  if (trim === undefined) trim = findTrim();
  trim?.();
}

function findTrim(): (() => void) | null {
  // Node warns that the module is experimental. An operator can do nothing about that.
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    const { dlopen } = process.getBuiltinModule('node:ffi');
    const { functions } = dlopen(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } });
    return () => functions.malloc_trim(0n);
  } catch {
    return null;
  } finally {
    process.emitWarning = emitWarning;
  }
}
