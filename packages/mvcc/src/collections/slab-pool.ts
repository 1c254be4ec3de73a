/**
 * A pool of memory blocks for unflushed records. Reusing them avoids garbage outside the heap, which the garbage
 * collector notices late.
 */

export const slabBytes = 64 * 1024;
/** Spare slabs to keep. */
const maxSpare = 256;

export class SlabPool {
  private readonly spare: Buffer[] = [];

  /** At least `size` uninitialized bytes, with an array buffer of their own. */
  take(size: number): Buffer {
    if (size > slabBytes) return Buffer.allocUnsafeSlow(size);
    return this.spare.pop() ?? Buffer.allocUnsafeSlow(slabBytes);
  }

  /** The slabs must not be read any more. */
  release(slabs: readonly Buffer[]): void {
    for (const slab of slabs) if (slab.length === slabBytes && this.spare.length < maxSpare) this.spare.push(slab);
  }
}
