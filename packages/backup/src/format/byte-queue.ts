/** Bytes that arrive in chunks and are taken in other sizes. Only a request that spans chunks is copied. */
export class ByteQueue {
  length = 0;
  #first: Buffer = Buffer.alloc(0);
  readonly #later: Buffer[] = [];

  push(chunk: Uint8Array): void {
    this.#later.push(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
    this.length += chunk.length;
  }

  /** At least `count` bytes from the beginning. count <= length */
  peek(count: number): Buffer {
    // The casts are sound: the later chunks have the rest of `length`.
    while (this.#first.length === 0 && count > 0) this.#first = this.#later.shift() as Buffer;
    if (this.#first.length >= count) return this.#first;
    const parts = [this.#first];
    for (let missing = count - this.#first.length; missing > 0;) {
      const next = this.#later.shift() as Buffer;
      if (next.length > missing) this.#later.unshift(next.subarray(missing));
      parts.push(next);
      missing -= next.length;
    }
    this.#first = Buffer.concat(parts, count);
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
