/** The layout of a bbolt file, which FORMAT.md describes: pages, their elements, and the two meta pages. */

export const PageKind = { branch: 1, leaf: 2, meta: 4 } as const;
/** The offsets in the header of a page. */
export const Header = { id: 0, kind: 8, count: 10, overflow: 12, bytes: 16 } as const;
export const ELEMENT_BYTES = 16;
/** The offsets in an element. `position` counts from the element to its key, which the value follows. */
export const LeafElement = { flags: 0, position: 4, keyBytes: 8, valueBytes: 12 } as const;
export const BranchElement = { position: 0, keyBytes: 4, child: 8 } as const;
/** In the flags of a leaf's element: the value is a bucket. */
export const BUCKET_FLAG = 1;
/** The value of a bucket: its root page and a sequence number. If the root is 0, its only page follows. */
export const BUCKET_BYTES = 16;
/** The pages before it are the meta pages. */
export const FIRST_DATA_PAGE = 2;
export const MAX_KEY_BYTES = 32_768;

const Field = { magic: 16, version: 20, pageBytes: 24, root: 32, freeList: 48, pages: 56, txid: 64, sum: 72 } as const;
export const META_BYTES = 80;
const MAGIC = 0xed0c_daed;
const VERSION = 2;
const NO_FREE_LIST = 2n ** 64n - 1n;

export interface Meta {
  readonly pageBytes: number;
  /** The page at the top of the tree of buckets. */
  readonly root: number;
  /** All pages in use are below it. */
  readonly pages: number;
  /** Of the two meta pages, the one with the higher counts. */
  readonly txid: bigint;
}

/** Whether `page` begins as a meta page does. */
export function hasMagic(page: Buffer): boolean {
  return page.length >= Field.version && page.readUInt32LE(Field.magic) === MAGIC;
}

/** Null if the page is no valid meta page. */
export function decodeMeta(page: Buffer): Meta | null {
  if (page.length < META_BYTES || !hasMagic(page) || page.readUInt32LE(Field.version) !== VERSION) return null;
  if (page.readBigUInt64LE(Field.sum) !== sumOf(page)) return null;
  return {
    pageBytes: page.readUInt32LE(Field.pageBytes),
    root: readPageId(page, Field.root),
    pages: readPageId(page, Field.pages),
    txid: page.readBigUInt64LE(Field.txid),
  };
}

export function encodeMeta(id: number, { pageBytes, root, pages, txid }: Meta): Buffer {
  const page = Buffer.alloc(pageBytes);
  writePageId(page, id, Header.id);
  page.writeUInt16LE(PageKind.meta, Header.kind);
  page.writeUInt32LE(MAGIC, Field.magic);
  page.writeUInt32LE(VERSION, Field.version);
  page.writeUInt32LE(pageBytes, Field.pageBytes);
  writePageId(page, root, Field.root);
  page.writeBigUInt64LE(NO_FREE_LIST, Field.freeList);
  writePageId(page, pages, Field.pages);
  page.writeBigUInt64LE(txid, Field.txid);
  page.writeBigUInt64LE(sumOf(page), Field.sum);
  return page;
}

/** Inexact above 2^53, which is beyond the end of any file. */
export function readPageId(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

export function writePageId(bytes: Buffer, id: number, at: number): void {
  bytes.writeBigUInt64LE(BigInt(id), at);
}

/** FNV-1a with 64 bits. */
function sumOf(page: Buffer): bigint {
  let sum = 0xcbf2_9ce4_8422_2325n;
  for (const byte of page.subarray(Field.magic, Field.sum)) {
    sum = BigInt.asUintN(64, (sum ^ BigInt(byte)) * 0x100_0000_01b3n);
  }
  return sum;
}
