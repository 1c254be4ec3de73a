/**
 * A pool of memory blocks for unflushed records. Reusing them avoids garbage outside the heap, which the garbage
 * collector notices late.
 */

export const SLAB_BYTES = 256 * 1024;
/** Spare slabs to keep. */
const MAX_SPARE = 64;

export class SlabPool {
  private readonly spare: Buffer[] = [];

  /** At least `size` uninitialized bytes, with an array buffer of their own. */
  take(size: number): Buffer {
    if (size > SLAB_BYTES) return Buffer.allocUnsafeSlow(size);
    return this.spare.pop() ?? Buffer.allocUnsafeSlow(SLAB_BYTES);
  }

  /** The slabs must not be read any more. */
  release(slabs: readonly Buffer[]): void {
    for (const slab of slabs) if (slab.length === SLAB_BYTES && this.spare.length < MAX_SPARE) this.spare.push(slab);
  }
}
