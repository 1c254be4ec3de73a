/**
 * A copy of a chain in a temporary file, since a restore reads it several times. The objects stay as they are in the
 * store: compressed, and encrypted. The file has no name, so it is gone however the process ends.
 */
import { randomBytes } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Archive, isFaultOfObject } from '../archive/archive.js';
import { BackupError, damaged } from '../backup-error.js';
import { inflateFrames, openFrames } from '../format/envelope.js';
import type { Backup } from '../format/names.js';
import { withRetries } from './with-retries.js';

const DOWNLOADS_AT_ONCE = 8;
const READ_BYTES = 1024 * 1024;
const FRAMES_AHEAD = 4;

export class Spool {
  /** The names of objects that were not encrypted. */
  readonly unencrypted = new Set<string>();
  readonly #archive: Archive;
  readonly #file: FileHandle;
  /** By name, where each whole object begins in the file. */
  readonly #places = new Map<string, number>();
  #end = 0;

  private constructor(archive: Archive, file: FileHandle) {
    this.#archive = archive;
    this.#file = file;
  }

  static async open(archive: Archive, folder: string): Promise<Spool> {
    const path = join(folder, `.backup-${randomBytes(4).toString('hex')}`);
    const file = await open(path, 'wx+', 0o600).catch(failed);
    await rm(path).catch(async (error: unknown) => {
      await file.close();
      failed(error);
    });
    return new Spool(archive, file);
  }

  /**
   * Copies and checks those that it lacks. Resolves with the faults of the unusable ones, by name. An unknown key or format
   * is such a fault too: it cannot be told from a damaged header. Of a full backup, it checks only the envelope.
   */
  async fetch(
    backups: readonly Backup[],
    onProgress: (bytes: number, totalBytes: number) => void,
    signal?: AbortSignal,
  ): Promise<Map<string, BackupError>> {
    const wanted = backups.filter(({ name }) => !this.#places.has(name)).reverse();
    const totalBytes = wanted.reduce((sum, { bytes }) => sum + bytes, 0);
    const faults = new Map<string, BackupError>();
    let doneBytes = 0;
    const onBytes = (bytes: number): void => {
      doneBytes = Math.min(doneBytes + bytes, totalBytes);
      onProgress(doneBytes, totalBytes);
    };
    const work = async (): Promise<void> => {
      for (let backup = wanted.pop(); backup !== undefined; backup = wanted.pop()) {
        const [own, place] = [backup, this.#end];
        this.#end += own.bytes;
        await withRetries(() => this.#copy(own, place, onBytes, signal), signal).catch((error: unknown) => {
          if (isFaultOfObject(error)) return void faults.set(own.name, error);
          wanted.length = 0;
          throw error;
        });
      }
    };
    const ends = await Promise.allSettled(Array.from({ length: DOWNLOADS_AT_ONCE }, work));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    return faults;
  }

  /** Of a backup that was fetched. */
  content(backup: Backup, signal?: AbortSignal): AsyncIterable<Uint8Array> {
    const frames = openFrames(backup.name, this.#read(backup, signal), this.#archive.keys ?? []);
    return inflateFrames(backup.name, frames, FRAMES_AHEAD);
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  async #copy(backup: Backup, place: number, onBytes: (bytes: number) => void, signal?: AbortSignal) {
    const { name, bytes } = backup;
    const { store, keys = [] } = this.#archive;
    const file = this.#file;
    let copied = 0;
    async function* copying(): AsyncGenerator<Uint8Array> {
      for await (const chunk of store.get(name, signal)) {
        if (copied + chunk.length > bytes) throw damaged(name, `it has more than the ${bytes} bytes that are listed`);
        for (let at = 0; at < chunk.length;) {
          at += (await file.write(chunk, at, chunk.length - at, place + copied + at).catch(failed)).bytesWritten;
        }
        copied += chunk.length;
        onBytes(chunk.length);
        yield chunk;
      }
    }
    const frames = openFrames(name, copying(), keys, (id) => id === null && this.unencrypted.add(name));
    for await (const _piece of backup.kind === 'full' ? frames : inflateFrames(name, frames, 0));
    if (copied < bytes) throw damaged(name, `it has less than the ${bytes} bytes that are listed`);
    this.#places.set(name, place);
  }

  async *#read({ name, bytes }: Backup, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const place = this.#places.get(name) as number;
    for (let at = 0; at < bytes; at += READ_BYTES) {
      signal?.throwIfAborted();
      const chunk = Buffer.allocUnsafe(Math.min(READ_BYTES, bytes - at));
      const { bytesRead } = await this.#file.read(chunk, 0, chunk.length, place + at).catch(failed);
      yield chunk.subarray(0, bytesRead);
    }
  }
}

function failed(cause: unknown): never {
  const { code, message } = cause as NodeJS.ErrnoException;
  const text = `cannot keep a temporary copy of the backups: ${message}`;
  throw new BackupError(code === 'ENOSPC' ? 'full' : 'invalid', text, { cause });
}
