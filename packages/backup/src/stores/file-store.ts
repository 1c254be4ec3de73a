/**
 * Objects as files in a directory. A file gets its name only when it is complete and on disk. A missing directory may be a
 * missing mount, so it is an error, not an empty store.
 */
import { createReadStream, type Dirent, type Stats } from 'node:fs';
import { lstat, mkdir, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { syncFolder, systemDisk, writeFileAtomic } from '@understudy/store';
import { BackupError, type BackupErrorCode } from '../backup-error.js';
import type { ObjectStore, StoredObject } from './object-store.js';

/** The suffix of the temporary files of `writeFileAtomic`. */
const UNFINISHED = '.part';
const READ_BYTES = 256 * 1024;
const NO_ROOT = 'the directory does not exist; mount its volume, or create it if there are no backups yet';
const READ_ONLY = 'check the mount, and under systemd add the directory to ReadWritePaths';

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
  /** False until the first operation. Only if that is a `put` does it imply `create`. */
  #isUsed = false;

  constructor(root: string) {
    this.#root = root;
    this.url = pathToFileURL(root).href;
  }

  async create(): Promise<void> {
    await systemDisk.makeFolder(this.#root, 0o700).catch((error: unknown) => {
      throw this.#explain(error, 'create the directory');
    });
    this.#isUsed = true;
  }

  async put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const path = join(this.#root, name);
    if (!this.#isUsed) await this.create();
    try {
      await this.#makeFolder(dirname(name));
      await writeFileAtomic(path, async (file) => {
        for await (const chunk of chunks) await file.writeFile(chunk, { signal });
      });
    } catch (error) {
      if (isAbsent(error)) await this.#readRoot(`write ${name}`);
      throw this.#explain(error, `write ${name}`);
    }
  }

  async *get(name: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    this.#isUsed = true;
    try {
      yield* createReadStream(join(this.#root, name), { highWaterMark: READ_BYTES, signal });
    } catch (error) {
      await this.#confirmAbsent(error, name, `read ${name}`);
      throw new BackupError('not-found', `${this.url} has no ${name}`);
    }
  }

  async list(folder: string, after: string): Promise<StoredObject[]> {
    const files = await this.#files(folder, (name) => name > after && !name.endsWith(UNFINISHED));
    return files.map(([name, { size, mtimeMs }]) => ({ name, bytes: size, storedAtMs: mtimeMs }));
  }

  async folders(): Promise<string[]> {
    return (await this.#readRoot('list the folders')).filter((entry) => !entry.isFile()).map(({ name }) => name);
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
    this.#isUsed = true;
    const unlessAbsent = (name: string) => (error: unknown) => this.#confirmAbsent(error, name, `list ${folder}`);
    const files: [string, Stats][] = [];
    const names = (await readdir(join(this.#root, folder)).catch(unlessAbsent(folder))) ?? [];
    // One at a time: the threads that do this also sync the log of the member.
    for (const name of names.map((each) => `${folder}/${each}`).filter(isWanted)) {
      const stats = await stat(join(this.#root, name)).catch(unlessAbsent(name));
      if (stats?.isFile()) files.push([name, stats]);
    }
    return files;
  }

  /** One level at a time, since a recursive `mkdir` would also create a root that has just vanished. */
  async #makeFolder(folder: string): Promise<void> {
    if (folder === dirname(folder)) return;
    await this.#makeFolder(dirname(folder));
    const path = join(this.#root, folder);
    try {
      await mkdir(path, 0o700);
      await syncFolder(dirname(path));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }

  /** Throws unless `error` means that the store is there and lacks `name`. A dangling link does not mean that. */
  async #confirmAbsent(error: unknown, name: string, doing: string): Promise<undefined> {
    const entry = await lstat(join(this.#root, name)).catch(() => null);
    if (!isAbsent(error) || entry?.isSymbolicLink()) throw this.#explain(error, doing);
    const parent = dirname(name);
    if (parent === dirname(parent)) await this.#readRoot(doing);
    else await stat(join(this.#root, parent)).catch((cause: unknown) => this.#confirmAbsent(cause, parent, doing));
  }

  #readRoot(doing: string): Promise<Dirent[]> {
    this.#isUsed = true;
    return readdir(this.#root, { withFileTypes: true }).catch((cause: unknown) => {
      if (!isAbsent(cause)) throw this.#explain(cause, doing);
      throw new BackupError('unavailable', `cannot ${doing} at ${this.url}: ${NO_ROOT}`, { cause, reason: 'missing' });
    });
  }

  #explain(cause: unknown, doing: string): unknown {
    const { code = '', syscall, message } = cause as NodeJS.ErrnoException;
    if (syscall === undefined) return cause;
    const text = `cannot ${doing} at ${this.url}: ${message}${code === 'EROFS' ? `; ${READ_ONLY}` : ''}`;
    return new BackupError(CODES[code] ?? 'unavailable', text, { cause });
  }
}

function isAbsent(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
