/**
 * One buffer for all steps of a long stream. With new memory for each step, V8 collects the whole heap again and again,
 * which costs more than copying the bytes.
 */

/** The buffer grows by more than is needed, since steps differ a little in size. */
const GROWTH = 1.125;

/** Returns an allocator. Each buffer that it returns has any content, and is valid until the next call. */
export function reusedMemory(): (bytes: number) => Buffer {
  let buffer = Buffer.alloc(0);
  return (bytes) => {
    if (buffer.length < bytes) buffer = Buffer.allocUnsafeSlow(Math.ceil(bytes * GROWTH));
    return buffer.subarray(0, bytes);
  };
}
