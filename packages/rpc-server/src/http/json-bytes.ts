/** The bytes of a JSON request: how many there may be, and their encoding. It is UTF-8, or UTF-16 as Windows saves it. */
import { TextDecoder } from 'node:util';

/** JSON is larger than the request in protobuf: base64, names, quotes. */
const JSON_OVERHEAD = 2;
const ENVELOPE_BYTES = 512 * 1024;
/** The size of the byte-order mark of UTF-16. */
const MARK_BYTES = 2;

/** The largest size of a body, of one value in a stream, and of a message over WebSocket. */
export function maxJsonBytes(maxRequestBytes: number): number {
  return maxRequestBytes * JSON_OVERHEAD + ENVELOPE_BYTES;
}

export function decodeJson(bytes: Buffer): string {
  const encoding = encodingOf(bytes);
  return encoding === 'utf-8' ? bytes.toString() : new TextDecoder(encoding).decode(bytes);
}

/** The same for bytes that arrive in pieces. */
export class JsonDecoder {
  #head: Buffer = Buffer.alloc(0);
  #decoder: TextDecoder | null = null;

  push(chunk: Buffer): string {
    if (this.#decoder !== null) return this.#decoder.decode(chunk, { stream: true });
    this.#head = Buffer.concat([this.#head, chunk]);
    if (this.#head.length < MARK_BYTES) return '';
    this.#decoder = new TextDecoder(encodingOf(this.#head));
    return this.push(this.#head);
  }

  /** What is left of an incomplete character. */
  end(): string {
    return this.#decoder?.decode() ?? this.#head.toString();
  }
}

function encodingOf(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
}
