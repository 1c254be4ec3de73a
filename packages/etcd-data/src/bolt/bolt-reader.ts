/**
 * Reads the buckets of a bbolt file by walking their trees, since free pages hold old data. Every walk ends: the keys of
 * a page must be within the bounds that its parent gives, and the depth has a limit.
 *
 * Pages are read synchronously, which is several times as fast as a trip to the thread pool for each.
 */
import { readSync } from 'node:fs';
import { damaged, EtcdDataError } from '../etcd-data-error.js';
import {
  BUCKET_BYTES,
  decodeMeta,
  FIRST_DATA_PAGE,
  Header,
  hasMagic,
  META_BYTES,
  type Meta,
  readPageId,
} from './bolt-format.js';
import { decodePage, type Entry, type Page } from './bolt-page.js';

/** That of the machine that made the file. */
const PAGE_SIZES = [4096, 8192, 16_384, 32_768, 65_536];
const MAX_DEPTH = 64;
const MAX_PAGE_BYTES = 2 ** 30;

export type Direction = 'ascending' | 'descending';

/** low <= key < high */
interface Bounds {
  readonly low: Buffer | undefined;
  readonly high: Buffer | undefined;
  readonly depth: number;
}

const TOP: Bounds = { low: undefined, high: undefined, depth: 0 };

/** Whether it begins with a meta page, valid or not. */
export function isBoltFile(fd: number): boolean {
  return hasMagic(readAt(fd, 0, META_BYTES));
}

export class BoltReader {
  readonly #fd: number;
  readonly #meta: Meta;

  /** The caller closes `fd`. */
  constructor(fd: number, fileBytes: number) {
    this.#fd = fd;
    this.#meta = readMeta(fd, fileBytes);
  }

  /** Those at the top, by name. A bucket is the argument of `leaves`. */
  buckets(): Map<string, Buffer> {
    const entries = [...this.#walk(this.#meta.root, 'ascending', TOP)].flat();
    return new Map(
      entries.map(({ key, value, isBucket }) => {
        if (isBucket !== true || value.length < BUCKET_BYTES) throw damaged('its list of buckets has something else');
        return [key.toString(), value];
      }),
    );
  }

  /** The entries of a bucket, a page at a time. Those of a page always ascend. */
  *leaves(bucket: Buffer, direction: Direction = 'ascending'): Generator<readonly Entry[]> {
    const root = readPageId(bucket, 0);
    if (root !== 0) return yield* this.#walk(root, direction, TOP);
    const name = 'the page of a small bucket';
    const page = decodePage(bucket.subarray(BUCKET_BYTES), name);
    if (!page.isLeaf) throw damaged(`${name} is no leaf`);
    if (page.elements.length > 0) checkKeys(page, TOP, name);
    yield page.elements;
  }

  *#walk(id: number, direction: Direction, bounds: Bounds): Generator<readonly Entry[]> {
    const name = `page ${id}`;
    if (bounds.depth > MAX_DEPTH) throw damaged(`${name} is part of a cycle`);
    const page = decodePage(this.#read(id), name);
    checkKeys(page, bounds, name);
    if (page.isLeaf) return yield page.elements;
    const children = [...page.elements.entries()];
    for (const [at, { key, page: child }] of direction === 'ascending' ? children : children.reverse()) {
      const high = page.elements[at + 1]?.key ?? bounds.high;
      yield* this.#walk(child, direction, { low: key, high, depth: bounds.depth + 1 });
    }
  }

  /** With the pages that it overflows into. */
  #read(id: number): Buffer {
    const { pageBytes, pages } = this.#meta;
    if (id < FIRST_DATA_PAGE || id >= pages) throw damaged(`it refers to page ${id}, and has ${pages} pages`);
    const first = readAt(this.#fd, id * pageBytes, pageBytes);
    if (first.length < pageBytes) throw damaged(`it ends within page ${id}`);
    const found = readPageId(first, Header.id);
    if (found !== id) throw damaged(`page ${id} has the number ${found}`);
    const length = 1 + first.readUInt32LE(Header.overflow);
    if (id + length > pages || length * pageBytes > MAX_PAGE_BYTES) throw damaged(`page ${id} is ${length} pages long`);
    return length === 1 ? first : readAt(this.#fd, id * pageBytes, length * pageBytes);
  }
}

/** Both meta pages must be valid: the one that is left may be the older, which lacks the last writes. */
function readMeta(fd: number, fileBytes: number): Meta {
  if (!isBoltFile(fd))
    throw new EtcdDataError('foreign', 'the file is not an etcd database: it does not begin with a meta page');
  const first = decodeMeta(readAt(fd, 0, META_BYTES));
  if (first === null) throw damaged('its first meta page does not match its checksum');
  const { pageBytes } = first;
  if (!PAGE_SIZES.includes(pageBytes)) throw damaged(`its pages have ${pageBytes} bytes`);
  if (fileBytes < FIRST_DATA_PAGE * pageBytes) throw damaged(`it ends after ${fileBytes} bytes, in its meta pages`);
  const second = decodeMeta(readAt(fd, pageBytes, META_BYTES));
  if (second?.pageBytes !== pageBytes) throw damaged('its second meta page does not match its checksum');
  const meta = second.txid > first.txid ? second : first;
  const usedBytes = meta.pages * pageBytes;
  if (fileBytes < usedBytes) throw damaged(`it ends after ${fileBytes} of ${usedBytes} bytes`);
  return meta;
}

function checkKeys({ elements }: Page, { low, high }: Bounds, name: string): void {
  const [first, last] = [elements[0], elements.at(-1)];
  // An empty bucket has no page of its own.
  if (first === undefined || last === undefined) throw damaged(`${name} is empty`);
  if ((low !== undefined && first.key.compare(low) < 0) || (high !== undefined && last.key.compare(high) >= 0)) {
    throw damaged(`${name} has keys that belong to another page`);
  }
  let before: Buffer | undefined;
  for (const { key } of elements) {
    if (before !== undefined && before.compare(key) >= 0) throw damaged(`the keys of ${name} are out of order`);
    before = key;
  }
}

/** Shorter than `length` if the file ends before. */
function readAt(fd: number, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let filled = 0;
  for (let read = -1; read !== 0 && filled < length; filled += read) {
    read = readSync(fd, bytes, filled, length - filled, position + filled);
  }
  return bytes.subarray(0, filled);
}
