/**
 * Zeroed memory for a record of every batch, from Node's pool. Above 64 bytes, `new Uint8Array` calls the system's
 * allocator, which was a twentieth of a follower's work for a single write.
 */
export function smallBytes(length: number): Uint8Array {
  const { buffer, byteOffset } = Buffer.allocUnsafe(length);
  return new Uint8Array(buffer, byteOffset, length).fill(0);
}
