/** Follows what a WebSocket server sends, its handshake and then unmasked frames (RFC 6455, section 5.2), and keeps none of it. */

/** The empty line after the headers, as the value of its four bytes. */
const END_OF_HEAD = 0x0d0a0d0a;
const FINAL = 0x80;
const CONTROL = 0x08;
/** By the value of the length byte: the size of a header that has a longer length after it. */
const LONG_HEADER_BYTES: Readonly<Record<number, number>> = { 126: 4, 127: 10 };

export class WebSocketBoundary {
  /** The last four bytes of the handshake. */
  #headTail = 0;
  readonly #header = Buffer.alloc(10);
  #headerBytes = 0;
  /** The rest of the payload, once the header is complete. */
  #length = 0;
  #isFinal = false;

  /** Whether another message could be inserted now. False before the first one. */
  get isAfterMessage(): boolean {
    return this.#isFinal && this.#headerBytes === 0 && this.#length === 0;
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      if (this.#length > 0) {
        const skipped = Math.min(this.#length, chunk.length - at);
        this.#length -= skipped;
        at += skipped;
      } else if (this.#headTail === END_OF_HEAD) this.#pushHeader(chunk[at++] as number);
      else this.#headTail = (this.#headTail << 8) | (chunk[at++] as number);
    }
  }

  #pushHeader(byte: number): void {
    const header = this.#header;
    header[this.#headerBytes++] = byte;
    const size = LONG_HEADER_BYTES[header.readUInt8(1)] ?? 2;
    if (this.#headerBytes < size) return;
    const lengthBytes = Math.min(Math.max(size - 2, 1), 6);
    this.#length = header.readUIntBE(size - lengthBytes, lengthBytes);
    this.#headerBytes = 0;
    const flags = header.readUInt8(0);
    if ((flags & CONTROL) === 0) this.#isFinal = (flags & FINAL) !== 0;
  }
}
