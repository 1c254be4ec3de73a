/**
 * Writes a new bbolt file from sorted entries. Leaves are written as they fill, and only their first keys stay in
 * memory; the branches follow when a bucket ends. There is no free list: bbolt makes one when it opens the file.
 */
import type { FileHandle } from 'node:fs/promises';
import { BUCKET_BYTES, encodeMeta, FIRST_DATA_PAGE, Header, writePageId } from './bolt-format.js';
import { bytesOfElement, type Child, type Entry, encodePage, type Page } from './bolt-page.js';

const PAGE_BYTES = 4096;
/** bbolt panics if it rebalances below a branch that has fewer. */
const MIN_CHILDREN = 2;
/** An empty bucket has it in its value. */
const EMPTY_LEAF = encodePage(0, { isLeaf: true, elements: [] }, Header.bytes);

export class BoltWriter {
  readonly #file: FileHandle;
  readonly #buckets: Entry[] = [];
  /** Encoded pages that are not written yet; they end before `#nextPage`. */
  #unwritten: Buffer[] = [];
  #nextPage = FIRST_DATA_PAGE;
  /** Of the open bucket: its full leaves, and the entries of the next. */
  #leaves: Child[] = [];
  #entries: Entry[] = [];
  #leafBytes: number = Header.bytes;

  constructor(file: FileHandle) {
    this.#file = file;
  }

  /** Adds to the open bucket. Keys must ascend. */
  async add(entries: Iterable<Entry>): Promise<void> {
    for (const entry of entries) {
      const bytes = bytesOfElement(entry);
      if (this.#entries.length > 0 && this.#leafBytes + bytes > PAGE_BYTES) this.#endLeaf();
      this.#entries.push(entry);
      this.#leafBytes += bytes;
    }
    await this.#flush();
  }

  /** Gives the open bucket its name, and opens the next. */
  endBucket(name: string): void {
    const isEmpty = this.#entries.length === 0;
    const value = Buffer.concat([Buffer.alloc(BUCKET_BYTES), ...(isEmpty ? [EMPTY_LEAF] : [])]);
    if (!isEmpty) writePageId(value, this.#endTree(), 0);
    this.#buckets.push({ key: Buffer.from(name), value, isBucket: true });
  }

  /** Resolves to the size of the file. */
  async finish(): Promise<number> {
    await this.add(this.#buckets.sort(byKey));
    const root = this.#endTree();
    await this.#flush();
    const meta = { pageBytes: PAGE_BYTES, root, pages: this.#nextPage };
    await writeAt(this.#file, Buffer.concat([0, 1].map((id) => encodeMeta(id, { ...meta, txid: BigInt(id) }))), 0);
    return this.#nextPage * PAGE_BYTES;
  }

  /** Returns the root page. */
  #endTree(): number {
    this.#endLeaf();
    let level = this.#leaves;
    this.#leaves = [];
    while (level.length > 1) level = branchesOf(level).map((elements) => this.#append({ isLeaf: false, elements }));
    return (level[0] as Child).page;
  }

  #endLeaf(): void {
    this.#leaves.push(this.#append({ isLeaf: true, elements: this.#entries }));
    this.#entries = [];
    this.#leafBytes = Header.bytes;
  }

  #append(page: Page): Child {
    const id = this.#nextPage;
    const bytes = encodePage(id, page, PAGE_BYTES);
    this.#unwritten.push(bytes);
    this.#nextPage += bytes.length / PAGE_BYTES;
    // A copy of its own: a view, or a part of Node's pool, would keep the values around it in memory.
    return { key: Buffer.from(Uint8Array.from(page.elements[0]?.key ?? []).buffer), page: id };
  }

  async #flush(): Promise<void> {
    const bytes = Buffer.concat(this.#unwritten);
    this.#unwritten = [];
    await writeAt(this.#file, bytes, this.#nextPage * PAGE_BYTES - bytes.length);
  }
}

export function byKey(a: Entry, b: Entry): number {
  return a.key.compare(b.key);
}

export async function writeAt(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    at += (await file.write(bytes, at, bytes.length - at, position + at)).bytesWritten;
  }
}

/** Divides the pages of one level among the branches of the next. */
function branchesOf(children: readonly Child[]): Child[][] {
  let branch: Child[] = [];
  const branches = [branch];
  let bytes: number = Header.bytes;
  for (const [at, child] of children.entries()) {
    const isFull = bytes + bytesOfElement(child) > PAGE_BYTES;
    if (isFull && branch.length >= MIN_CHILDREN && children.length - at >= MIN_CHILDREN) {
      branch = [];
      branches.push(branch);
      bytes = Header.bytes;
    }
    branch.push(child);
    bytes += bytesOfElement(child);
  }
  return branches;
}
