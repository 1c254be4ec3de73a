import { decodeText } from './decode-text.js';
import { readBytes } from './read-text-file.js';

/**
 * Reads a secret or a key, which may be text or binary. `text` is null if `decodeText` refuses the bytes. Throws a
 * TextFileError `missing` or `unreadable`.
 */
export function readSecretFile(
  file: string,
  maxBytes: number,
): { readonly bytes: Buffer; readonly text: string | null } {
  const bytes = readBytes(file, maxBytes);
  try {
    return { bytes, text: decodeText(bytes) };
  } catch {
    return { bytes, text: null };
  }
}
