/** A queue of unsigned 32-bit integers outside the heap. It keeps the memory of its greatest length. */
export class NumberQueue {
  /** Its length is a power of two. */
  private ring = new Uint32Array(64);
  private head = 0;
  length = 0;

  /** The queue must not be empty. */
  get first(): number {
    return this.ring[this.head] as number;
  }

  push(value: number): void {
    if (this.length === this.ring.length) this.grow();
    this.ring[(this.head + this.length++) & (this.ring.length - 1)] = value;
  }

  /** The queue must not be empty. */
  take(): number {
    const { first } = this;
    this.head = (this.head + 1) & (this.ring.length - 1);
    this.length--;
    return first;
  }

  private grow(): void {
    const larger = new Uint32Array(2 * this.length);
    larger.set(this.ring.subarray(this.head));
    larger.set(this.ring.subarray(0, this.head), this.length - this.head);
    this.ring = larger;
    this.head = 0;
  }
}
