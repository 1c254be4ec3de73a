/**
 * `classic-level` frees the native memory of an iterator or a chained batch only in a full garbage collection. V8 does not
 * know of that memory, and would let it pile up until the process is killed.
 */

const standIns = new FinalizationRegistry<Buffer>(() => undefined);

/** Makes V8 count `bytes` until it collects `owner`, by keeping an unused buffer of that size. */
export function countNativeGarbage(owner: object, bytes: number): void {
  if (bytes > 0) standIns.register(owner, Buffer.allocUnsafeSlow(bytes));
}
