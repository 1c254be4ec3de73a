/** The SHA-256 that follows the database in a snapshot. */
import { createHash } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { damaged, EtcdDataError } from './etcd-data-error.js';

const HASH_BYTES = 32;
/** A database is a multiple of it, so the size of a file tells whether a hash follows. */
const BLOCK_BYTES = 512;
const CHUNK_BYTES = 1024 * 1024;

type OnProgress = (bytes: number, totalBytes: number) => void;

export async function checkHash(file: FileHandle, fileBytes: number, onProgress?: OnProgress): Promise<void> {
  if (fileBytes % BLOCK_BYTES !== HASH_BYTES) {
    throw new EtcdDataError('no-hash', 'the file does not end with a hash: it is a bare database, or it was cut short');
  }
  const bytes = fileBytes - HASH_BYTES;
  const { buffer: stored } = await file.read(Buffer.alloc(HASH_BYTES), 0, HASH_BYTES, bytes);
  if (!stored.equals(await hashOf(file, bytes, onProgress))) throw damaged('its hash is not the one at its end');
}

/** Of the first `bytes` of the file. */
export async function hashOf(file: FileHandle, bytes: number, onProgress?: OnProgress): Promise<Buffer> {
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let at = 0; at < bytes;) {
    const { bytesRead } = await file.read(chunk, 0, Math.min(CHUNK_BYTES, bytes - at), at);
    if (bytesRead === 0) throw damaged(`it ends after ${at} of ${bytes} bytes`);
    hash.update(chunk.subarray(0, bytesRead));
    at += bytesRead;
    onProgress?.(at, bytes);
  }
  return hash.digest();
}
