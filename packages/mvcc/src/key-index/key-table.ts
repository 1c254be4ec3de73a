/** All keys of the index by their ids, in pages. The id of a removed key is given to a later one. */
import { KeyEntry } from './key-entry.js';
import { KeyPage, MAX_ROWS, ROW_BITS } from './key-page.js';

const rowOf = (id: number): number => id & (MAX_ROWS - 1);

export class KeyTable {
  private readonly pages: KeyPage[] = [];
  /** Exactly the pages that have room. */
  private readonly open: KeyPage[] = [];
  /** The length of all keys together. */
  nameBytes = 0;

  /** The entry needs its first version: see `KeyEntry.set`. */
  add(key: string): KeyEntry {
    if (this.open.length === 0) this.open.push(this.newPage());
    const page = this.open[this.open.length - 1] as KeyPage;
    const row = page.add(key);
    this.nameBytes += key.length;
    if (!page.hasRoom) this.open.pop();
    return new KeyEntry(page, row);
  }

  /** Adds the keys of a saved page. */
  load(rows: Uint8Array, names: Uint8Array): KeyPage {
    const page = this.newPage();
    page.load(rows, names);
    this.nameBytes += names.length;
    if (page.hasRoom) this.open.push(page);
    return page;
  }

  remove(id: number): void {
    const page = this.pageOf(id);
    const hadRoom = page.hasRoom;
    this.nameBytes -= page.nameLength(rowOf(id));
    page.remove(rowOf(id));
    if (!hadRoom && page.hasRoom) this.open.push(page);
  }

  /** The key must not have been removed. */
  entry(id: number): KeyEntry {
    return new KeyEntry(this.pageOf(id), rowOf(id));
  }

  /** Whether a key with this id exists now. If the id was kept over a compaction, that may be another key. */
  isLive(id: number): boolean {
    const page = this.pageOf(id);
    return rowOf(id) < page.length && page.isLive(rowOf(id));
  }

  /** The order of two keys. */
  compare(a: number, b: number): number {
    return this.pageOf(a).compareRows(rowOf(a), this.pageOf(b), rowOf(b));
  }

  /** The position of `key` among ids in key order. If it is missing, the complement (`~`) of where it belongs. */
  search(ids: readonly number[], key: string): number {
    let low = 0;
    let high = ids.length;
    // Neighbours share long prefixes. What the key shares with both bounds, it shares with everything between them.
    let equalBelow = 0;
    let equalAbove = 0;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const id = ids[middle] as number;
      const order = this.pageOf(id).compare(rowOf(id), key, Math.min(equalBelow, equalAbove));
      if (order === 0) return middle;
      if (order < 0) {
        low = middle + 1;
        equalBelow = ~order;
      } else {
        high = middle;
        equalAbove = order - 1;
      }
    }
    return ~low;
  }

  /** The first position with a key that is not below `key`. */
  lowerBound(ids: readonly number[], key: string): number {
    const at = this.search(ids, key);
    return at < 0 ? ~at : at;
  }

  private pageOf(id: number): KeyPage {
    return this.pages[id >>> ROW_BITS] as KeyPage;
  }

  private newPage(): KeyPage {
    const page = new KeyPage(this.pages.length << ROW_BITS);
    this.pages.push(page);
    return page;
  }
}
