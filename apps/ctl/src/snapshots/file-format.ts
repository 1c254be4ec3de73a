// Tells the format of a file from its first bytes. Names say little: backup jobs choose their own.

/** Format, offset, and the bytes there. */
const SIGNATURES = [
  ['understudy', 0, 'UNDSNAP'],
  ['etcd', 16, '\xed\xda\x0c\xed'],
  ['gzip', 0, '\x1f\x8b'],
  ['zip', 0, 'PK\x03\x04'],
  ['zip', 0, 'PK\x05\x06'],
  ['zstd', 0, '\x28\xb5\x2f\xfd'],
  ['xz', 0, '\xfd7zXZ\x00'],
  ['bzip2', 0, 'BZh'],
  ['lz4', 0, '\x04\x22\x4d\x18'],
  ['7z', 0, '7z\xbc\xaf\x27\x1c'],
  ['tar', 257, 'ustar'],
] as const;
const HEAD_BYTES = 512;

export interface Content {
  readonly format: (typeof SIGNATURES)[number][0] | 'unknown';
  /** From the first byte. They can be read once. */
  readonly chunks: AsyncIterable<Uint8Array>;
  close(): Promise<unknown>;
}

export async function identify(source: AsyncGenerator<Uint8Array>): Promise<Content> {
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES) {
    const next = await source.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield head;
    yield* source;
  }
  const found = SIGNATURES.find(([, at, bytes]) => head.toString('latin1', at, at + bytes.length) === bytes);
  return { format: found?.[0] ?? 'unknown', chunks: chunks(), close: () => source.return(undefined) };
}
