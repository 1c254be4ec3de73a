/** Finds where to split a key range by size, without reading records: deleted ones take space too. */

/** Keys are bisected as numbers of this length. Keys with a longer common prefix stay in one piece. */
const KEY_BYTES = 32;

/**
 * The end of a piece that starts at `from`, and has about `maxBytes` at most; `to` itself for the last piece. `bytesUpTo`
 * measures from `from` to a key.
 */
export async function endOfPiece(
  from: Uint8Array,
  to: Uint8Array,
  maxBytes: number,
  bytesUpTo: (end: Uint8Array) => Promise<number>,
): Promise<Uint8Array> {
  if ((await bytesUpTo(to)) <= maxBytes) return to;
  let end = to;
  for (let low = numberOf(from), high = numberOf(to); high - low > 1n;) {
    const middle = (low + high) / 2n;
    const key = Buffer.from(middle.toString(16).padStart(2 * KEY_BYTES, '0'), 'hex');
    const bytes = await bytesUpTo(key);
    if (bytes > maxBytes) [high, end] = [middle, key];
    else if (bytes < maxBytes / 2) low = middle;
    else return key;
  }
  return end;
}

function numberOf(key: Uint8Array): bigint {
  return BigInt(`0x${Buffer.concat([key], KEY_BYTES).toString('hex')}`);
}
