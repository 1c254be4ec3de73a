// Recognizes the range that clients send for a prefix.

/** Empty if the range has all keys; null if it is not that of a prefix. */
export function prefixOfRange({ key, rangeEnd }: Record<'key' | 'rangeEnd', Uint8Array>): Uint8Array | null {
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return key.length === 1 && key[0] === 0 ? new Uint8Array(0) : null;
  const last = key.findLastIndex((byte) => byte !== 0xff);
  const isEnd = (byte: number, at: number): boolean => byte - Number(at === last) === key[at];
  return last >= 0 && rangeEnd.length === last + 1 && rangeEnd.every(isEnd) ? key : null;
}
