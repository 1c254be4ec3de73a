/** Bytes that arrive in chunks and are taken in other sizes. Chunks are joined only if a request spans them. */
export class ByteQueue {
  length = 0;
  #first: Buffer = Buffer.alloc(0);
  #later: Uint8Array[] = [];

  push(chunk: Uint8Array): void {
    this.#later.push(chunk);
    this.length += chunk.length;
  }

  /** At least `count` bytes from the beginning. count <= length */
  peek(count: number): Buffer {
    if (this.#first.length < count) {
      this.#first = Buffer.concat([this.#first, ...this.#later]);
      this.#later = [];
    }
    return this.#first;
  }

  /** count <= length */
  take(count: number): Buffer {
    const bytes = this.peek(count);
    this.#first = bytes.subarray(count);
    this.length -= count;
    return bytes.subarray(0, count);
  }
}
