/**
 * A disk in memory, as used by one process. Every operation is a step given to `dispatch`, and so is every one of its
 * stores.
 */
import type { Disk, LogFile, OpenFile } from '../disk.js';
import type { Done, Store } from '../store.js';
import { StoreError } from '../store-error.js';
import { type Dispatch, runNow } from './dispatch.js';
import { MemoryFile, MemoryFiles } from './memory-files.js';
import { copyOfBytes, MemoryMedium } from './memory-medium.js';
import { MemoryStore } from './memory-store.js';

export interface MemoryDiskDeps {
  /** The content of the disk; empty by default. */
  readonly files?: MemoryFiles;
  /** Runs each step at once by default. */
  readonly dispatch?: Dispatch;
}

export class MemoryDisk implements Disk {
  readonly files: MemoryFiles;
  readonly #dispatch: Dispatch;

  constructor({ files = new MemoryFiles(), dispatch = runNow }: MemoryDiskDeps = {}) {
    this.files = files;
    this.#dispatch = dispatch;
  }

  read(path: string): Promise<Uint8Array | null> {
    return this.#step(() => {
      const found = this.files.get(path);
      return found instanceof MemoryFile ? copyOfBytes(found.content) : null;
    });
  }

  write(path: string, content: Uint8Array | string, { sync }: { readonly sync: boolean }): Promise<void> {
    const file = new MemoryFile(copyOfBytes(typeof content === 'string' ? Buffer.from(content) : content));
    return this.#step(() => {
      // With `sync`, the old content stays until the new one is complete.
      if (file.content.length - (sync ? 0 : (this.#sizeOf(path) ?? 0)) > this.files.freeBytes) throw full(path);
      if (sync) file.sync();
      this.files.set(path, file);
    });
  }

  open(path: string): Promise<OpenFile> {
    return this.#step(() => {
      const file = this.files.get(path);
      if (!(file instanceof MemoryFile)) throw missing(path);
      return {
        write: (bytes: Uint8Array) => file.content.set(bytes),
        sync: (done: Done) =>
          this.#dispatch(() => {
            file.sync();
            done(null);
          }),
        close: (done: Done) => this.#dispatch(() => done(null)),
      };
    });
  }

  allocate(path: string, length: number): Promise<void> {
    return this.write(path, new Uint8Array(length), { sync: true });
  }

  openLog(path: string): Promise<LogFile> {
    return this.#step(() => {
      const file = this.files.get(path);
      if (!(file instanceof MemoryFile)) throw missing(path);
      const readSync = (position: number, length: number): Uint8Array =>
        copyOfBytes(file.content.subarray(position, position + length));
      return {
        write: (position: number, bytes: Uint8Array, done: Done) => {
          if (position + bytes.length - file.content.length > this.files.freeBytes) {
            this.#dispatch(() => done(full(path)));
            return;
          }
          file.startWrite(position, bytes);
          this.#dispatch(() => {
            file.finishWrite();
            this.#dispatch(() => done(null));
          });
        },
        readSync,
        read: (position: number, length: number, done: (error: null, bytes: Uint8Array) => void) =>
          this.#dispatch(() => done(null, readSync(position, length))),
        truncate: (length: number, done: Done) =>
          this.#dispatch(() => {
            file.content = file.content.subarray(0, length);
            file.sync();
            done(null);
          }),
        close: (done: Done) => this.#dispatch(() => done(null)),
      };
    });
  }

  list(folder: string): Promise<readonly string[]> {
    return this.#step(() => this.files.names(folder));
  }

  makeFolder(path: string): Promise<void> {
    return this.#step(() => {
      if (this.files.get(path) === undefined) this.files.set(path, 'folder');
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.#step(() => {
      if (!this.files.move(from, to)) throw missing(from);
    });
  }

  remove(path: string): Promise<void> {
    return this.#step(() => this.files.remove(path));
  }

  openStore(folder: string): Promise<Store> {
    const freeBytes = (): number => this.files.freeBytes;
    return this.#step(() => new MemoryStore({ medium: this.#mediumAt(folder), dispatch: this.#dispatch, freeBytes }));
  }

  lockStore(folder: string): Promise<() => Promise<void>> {
    return this.#step(() => {
      const medium = this.#mediumAt(folder);
      if (medium.inUse) throw new StoreError('locked', `lock ${folder}: the store is open`);
      medium.inUse = true;
      return () =>
        this.#step(() => {
          medium.inUse = false;
        });
    });
  }

  async findStoreFault(): Promise<null> {
    return null;
  }

  freeBytes(_folder: string): Promise<number> {
    return this.#step(() => this.files.freeBytes);
  }

  sizeOf(path: string): Promise<number | null> {
    return this.#step(() => this.#sizeOf(path));
  }

  async reserve(path: string, length: number, signal?: AbortSignal): Promise<void> {
    await this.remove(path);
    signal?.throwIfAborted();
    await this.allocate(path, length);
  }

  #sizeOf(path: string): number | null {
    const found = this.files.get(path);
    return found instanceof MemoryFile ? found.content.length : null;
  }

  #mediumAt(folder: string): MemoryMedium {
    const found = this.files.get(folder);
    if (found instanceof MemoryMedium) return found;
    const medium = new MemoryMedium();
    this.files.set(folder, medium);
    return medium;
  }

  #step<T>(work: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#dispatch(() => {
        try {
          resolve(work());
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}

function full(path: string): Error {
  return Object.assign(new Error(`ENOSPC: no space left for ${path}`), { code: 'ENOSPC' });
}

function missing(path: string): Error {
  return Object.assign(new Error(`ENOENT: ${path} is not there`), { code: 'ENOENT' });
}
