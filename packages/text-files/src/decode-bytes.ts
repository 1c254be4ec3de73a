/**
 * Turns bytes into text: UTF-8, or the encoding that a byte-order mark names. Undecodable bytes give null, since text
 * with replacement characters would be another password or name.
 */
import { getBOMEncoding, legacyHookDecode, TextDecoder } from '@exodus/bytes/encoding-lite.js';

const REPLACEMENT = '\ufffd';
const UTF16_MARK_BYTES = 2;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The text without its byte-order mark. */
export function decodeBytes(bytes: Uint8Array): string | null {
  const text = legacyHookDecode(bytes);
  // Intact text may contain this character too, and only a strict decoder tells the difference.
  return text.includes(REPLACEMENT) && new StreamDecoder().end(bytes) === null ? null : text;
}

/** How many lines precede the first undecodable byte. */
export function intactLinesOf(bytes: Uint8Array): number {
  const [intact = ''] = legacyHookDecode(bytes).split(REPLACEMENT, 1);
  return intact.split('\n').length - 1;
}

/** Decodes bytes that arrive in pieces, for which the library has no single call. */
export class StreamDecoder {
  #head = NO_BYTES;
  #decoder: InstanceType<typeof TextDecoder> | undefined;

  /** The characters that are complete. */
  push(chunk: Uint8Array): string | null {
    return this.#decode(chunk, true);
  }

  end(chunk = NO_BYTES): string | null {
    return this.#decode(chunk, false);
  }

  #decode(chunk: Uint8Array, stream: boolean): string | null {
    const bytes = this.#decoder ? chunk : Buffer.concat([this.#head, chunk]);
    // An empty first line must not wait for more input.
    if (!this.#decoder && stream && bytes.length < UTF16_MARK_BYTES && !bytes.includes(0x0a)) {
      this.#head = bytes;
      return '';
    }
    this.#decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
    try {
      return this.#decoder.decode(bytes, { stream });
    } catch {
      return null;
    }
  }
}
