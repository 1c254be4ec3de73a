import { closeSync, openSync, readSync } from 'node:fs';
import { decodeText } from './decode-text.js';
import { TextFileError } from './text-file-error.js';

const CHUNK_BYTES = 64 * 1024;

/** The decoded text of a file. Throws a TextFileError that names the file. */
export function readTextFile(file: string): string {
  return decodeFile(file, readBytes(file));
}

/** Like `readTextFile`, but a file of more than `maxBytes` is refused, and not read further. */
export function readSmallTextFile(file: string, maxBytes: number): string {
  return decodeFile(file, readBytes(file, maxBytes));
}

export function decodeFile(file: string, bytes: Buffer): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    const { code, message } = error as TextFileError;
    throw new TextFileError(code, message, { file, cause: error });
  }
}

export function readBytes(file: string, maxBytes = Number.POSITIVE_INFINITY): Buffer {
  let bytes: Buffer;
  try {
    bytes = readBeyond(file, maxBytes);
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new TextFileError('missing', 'no such file', { file, cause });
    if (code === 'EISDIR') throw new TextFileError('unreadable', 'is a directory', { file, cause });
    throw new TextFileError('unreadable', `cannot be read: ${message}`, { file, cause });
  }
  if (bytes.length > maxBytes) throw new TextFileError('unreadable', `has more than ${maxBytes} bytes`, { file });
  return bytes;
}

/** To the end, or until there is more than `maxBytes`. A pipe or a device does not tell its size. */
function readBeyond(file: string, maxBytes: number): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const chunks: Buffer[] = [];
    const buffer = Buffer.alloc(CHUNK_BYTES);
    for (let total = 0, read = 1; read > 0 && total <= maxBytes; total += read) {
      read = readSync(descriptor, buffer);
      chunks.push(Buffer.from(buffer.subarray(0, read)));
    }
    return Buffer.concat(chunks);
  } finally {
    closeSync(descriptor);
  }
}
