/**
 * Follows one side of a WebSocket (RFC 6455, section 5.2), and keeps none of it: the handshake and the frames of a server,
 * or the frames of a client.
 */

/** The empty line after the headers, as the value of its four bytes. */
const END_OF_HEAD = 0x0d0a0d0a;
const FINAL = 0x80;
const CONTROL = 0x08;
/** 0 in a frame that continues a message. */
const OPCODE = 0x0f;
const MASKED = 0x80;
const MASK_BYTES = 4;
/** By the value of the length byte: the size of a header that has a longer length after it. */
const LONG_HEADER_BYTES: Readonly<Record<number, number>> = { 126: 4, 127: 10 };

export class WebSocketBoundary {
  /** The last four bytes of the handshake. */
  #headTail: number;
  readonly #header = Buffer.alloc(10);
  #headerBytes = 0;
  /** The rest of the payload, once the header is complete. */
  #length = 0;
  #isFinal = false;
  /** The stated length of the last message; infinite if it comes in several frames. */
  #messageBytes = 0;
  #isControl = false;

  constructor(side: 'client' | 'server' = 'server') {
    this.#headTail = side === 'client' ? END_OF_HEAD : 0;
  }

  /** The length of the message that is not complete: 0 if there is none, and infinite if it comes in several frames. */
  get messageBytes(): number {
    return this.#isFinal && (this.#length === 0 || this.#isControl) ? 0 : this.#messageBytes;
  }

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
    const second = header.readUInt8(1);
    const size = LONG_HEADER_BYTES[second & ~MASKED] ?? 2;
    if (this.#headerBytes < size) return;
    const lengthBytes = Math.min(size - 2, 6);
    const length = size === 2 ? second & ~MASKED : header.readUIntBE(size - lengthBytes, lengthBytes);
    this.#length = length + ((second & MASKED) === 0 ? 0 : MASK_BYTES);
    this.#headerBytes = 0;
    const flags = header.readUInt8(0);
    this.#isControl = (flags & CONTROL) !== 0;
    if (this.#isControl) return;
    this.#isFinal = (flags & FINAL) !== 0;
    this.#messageBytes = this.#isFinal && (flags & OPCODE) !== 0 ? length : Number.POSITIVE_INFINITY;
  }
}
