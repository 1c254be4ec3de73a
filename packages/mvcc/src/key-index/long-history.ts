/** The older versions of a key that has many: blocks outside the heap, so that no version is copied as the list grows. */

/** A version is five unsigned 32-bit words. `main` is split into two. */
export enum Word {
  mainHigh = 0,
  mainLow = 1,
  mark = 2,
  checksum = 3,
  size = 4,
}
export const VERSION_WORDS = 5;

const BLOCK_VERSIONS = 1024;

export class LongHistory {
  /** All but the last one are full. Only the first one may be smaller than `BLOCK_VERSIONS`. */
  private readonly blocks: Uint32Array[];
  /** Dropped versions at the start of the first block. skipped < BLOCK_VERSIONS */
  private skipped = 0;
  count: number;

  /** Copies the versions, which must fit into a block. */
  constructor(versions: Uint32Array) {
    this.blocks = [versions.slice()];
    this.count = versions.length / VERSION_WORDS;
  }

  word(position: number, word: Word): number {
    const at = this.skipped + position;
    const block = this.blocks[Math.floor(at / BLOCK_VERSIONS)] as Uint32Array;
    return block[(at % BLOCK_VERSIONS) * VERSION_WORDS + word] as number;
  }

  push(main: number, mark: number, checksum: number, size: number): void {
    const at = ((this.skipped + this.count++) % BLOCK_VERSIONS) * VERSION_WORDS;
    if (at === 0) this.blocks.push(new Uint32Array(BLOCK_VERSIONS * VERSION_WORDS));
    const last = this.blocks.length - 1;
    let block = this.blocks[last] as Uint32Array;
    if (at === block.length) {
      const larger = new Uint32Array(Math.min(2 * at, BLOCK_VERSIONS * VERSION_WORDS));
      larger.set(block);
      block = this.blocks[last] = larger;
    }
    writeVersion(block, at, main, mark, checksum, size);
  }

  /** dropped < count */
  dropOldest(dropped: number): void {
    this.blocks.splice(0, Math.floor((this.skipped + dropped) / BLOCK_VERSIONS));
    this.skipped = (this.skipped + dropped) % BLOCK_VERSIONS;
    this.count -= dropped;
  }
}

export function writeVersion(
  words: Uint32Array,
  at: number,
  main: number,
  mark: number,
  checksum: number,
  size: number,
): void {
  words[at + Word.mainHigh] = main / 2 ** 32;
  words[at + Word.mainLow] = main;
  words[at + Word.mark] = mark;
  words[at + Word.checksum] = checksum;
  words[at + Word.size] = size;
}
