/**
 * A list of 32-bit integers that grows in blocks outside the heap. An array copies all that it has when it outgrows its
 * memory, and a deletion of all keys would need more heap than the keys themselves.
 */

const BLOCK_BITS = 11;
const BLOCK_MASK = (1 << BLOCK_BITS) - 1;

export class BlockList {
  private readonly blocks: Int32Array[] = [];
  length = 0;

  push(value: number): void {
    if ((this.length & BLOCK_MASK) === 0) this.blocks.push(new Int32Array(BLOCK_MASK + 1));
    this.replace(this.length++, value);
  }

  /** Undefined if there is no such position. */
  at(position: number): number | undefined {
    return position < this.length ? this.blocks[position >>> BLOCK_BITS]?.[position & BLOCK_MASK] : undefined;
  }

  /** The position must be in the list. */
  replace(position: number, value: number): void {
    (this.blocks[position >>> BLOCK_BITS] as Int32Array)[position & BLOCK_MASK] = value;
  }
}
