/** A CRC locates a single flipped bit. That saves a compressed block, in which one bit can garble every entry. */
import { crc32c } from '../crc32c.js';

/** The reflected polynomial of CRC32C. */
const POLYNOMIAL = 0x82f63b78;
/** Up to this length, wider damage is mistaken for one bit in fewer than 1 of 8,000 cases. */
const MAX_BYTES = 64 * 1024;

/** Whether the bytes match the checksum, if necessary after one bit was corrected in place. */
export function verifyOrCorrect(bytes: Uint8Array, checksum: number): boolean {
  const syndrome = crc32c(bytes) ^ checksum;
  if (syndrome === 0) return true;
  if (bytes.length > MAX_BYTES) return false;
  for (let bit = bytes.length * 8 - 1, effect = 1; bit >= 0; bit--) {
    effect = (effect >>> 1) ^ (effect & 1 ? POLYNOMIAL : 0);
    if (effect !== syndrome) continue;
    bytes[bit >>> 3] = (bytes[bit >>> 3] as number) ^ (1 << (bit & 7));
    return true;
  }
  return false;
}
