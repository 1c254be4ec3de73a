/** Objects as files in a directory. A file gets its name only when it is complete and on disk. */
import { createReadStream, type Stats } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { systemDisk, writeFileAtomic } from '@understudy/store';
import { BackupError, type BackupErrorCode } from '../backup-error.js';
import type { ObjectStore, StoredObject } from './object-store.js';

/** The suffix of the temporary files of `writeFileAtomic`. */
const UNFINISHED = '.part';
const READ_BYTES = 256 * 1024;

const CODES: Readonly<Record<string, BackupErrorCode>> = {
  EACCES: 'denied',
  EPERM: 'denied',
  EROFS: 'denied',
  ENOSPC: 'full',
  EDQUOT: 'full',
};

export class FileStore implements ObjectStore {
  readonly url: string;
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
    this.url = pathToFileURL(root).href;
  }

  async put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const path = join(this.#root, name);
    try {
      await systemDisk.makeFolder(dirname(path), 0o700);
      await writeFileAtomic(path, async (file) => {
        for await (const chunk of chunks) await file.writeFile(chunk, { signal });
      });
    } catch (error) {
      throw this.#explain(error, `write ${name}`);
    }
  }

  async *get(name: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    try {
      yield* createReadStream(join(this.#root, name), { highWaterMark: READ_BYTES, signal });
    } catch (error) {
      throw isAbsent(error)
        ? new BackupError('not-found', `${this.url} has no ${name}`)
        : this.#explain(error, `read ${name}`);
    }
  }

  async list(folder: string, after: string): Promise<StoredObject[]> {
    const files = await this.#files(folder, (name) => name > after && !name.endsWith(UNFINISHED));
    return files.map(([name, { size }]) => ({ name, bytes: size }));
  }

  async delete(name: string): Promise<void> {
    await rm(join(this.#root, name), { force: true }).catch((error: unknown) => {
      throw this.#explain(error, `delete ${name}`);
    });
  }

  /** Deletes only temporary files, and only those last written before `beforeMs`. */
  async sweep(folder: string, beforeMs: number): Promise<void> {
    for (const [name, { mtimeMs }] of await this.#files(folder, (each) => each.endsWith(UNFINISHED))) {
      if (mtimeMs < beforeMs) await this.delete(name);
    }
  }

  close(): void {}

  async #files(folder: string, isWanted: (name: string) => boolean): Promise<[string, Stats][]> {
    const unlessAbsent = (error: unknown): undefined => {
      if (!isAbsent(error)) throw this.#explain(error, `list ${folder}`);
    };
    const files: [string, Stats][] = [];
    const names = (await readdir(join(this.#root, folder)).catch(unlessAbsent)) ?? [];
    // One at a time: the threads that do this also sync the log of the member.
    for (const name of names.map((each) => `${folder}/${each}`).filter(isWanted)) {
      const stats = await stat(join(this.#root, name)).catch(unlessAbsent);
      if (stats?.isFile()) files.push([name, stats]);
    }
    return files;
  }

  #explain(cause: unknown, doing: string): unknown {
    const { code = '', syscall, message } = cause as NodeJS.ErrnoException;
    if (syscall === undefined) return cause;
    return new BackupError(CODES[code] ?? 'unavailable', `cannot ${doing} at ${this.url}: ${message}`, { cause });
  }
}

function isAbsent(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
