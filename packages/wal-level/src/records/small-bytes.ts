/** Memory for the small records of every batch. Above 64 bytes, `new Uint8Array` would call the system's allocator. */
const SLAB_BYTES = 8 * 1024;

let slab = new ArrayBuffer(0);
let freeBytes = 0;

/** Returns zeroed bytes. */
export function smallBytes(length: number): Uint8Array {
  if (length > freeBytes) {
    freeBytes = Math.max(SLAB_BYTES, length);
    slab = new ArrayBuffer(freeBytes);
  }
  freeBytes -= length;
  return new Uint8Array(slab, freeBytes, length);
}
