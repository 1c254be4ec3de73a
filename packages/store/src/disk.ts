/**
 * What the log, the state and the server need of a disk: small files that are replaced atomically, files for
 * logs, folders, and stores.
 * `systemDisk` is the disk of this machine; a simulator passes its own.
 */
import type { DamagedStore } from './damaged-store.js';
import type { LevelStoreOptions } from './level-options.js';
import type { Done, Store } from './store.js';

/** A file that is overwritten in place. */
export interface OpenFile {
  /**
   * Overwrites the beginning of the file at once. The bytes survive a crash of the process, but a power cut only after
   * a sync. Throws if it fails.
   */
  write(bytes: Uint8Array): void;
  /** Like `write`, off the event loop: even a write to the page cache waits for a busy disk's journal. One at a time. */
  writeAsync?(bytes: Uint8Array, done: Done): void;
  sync(done: Done): void;
  close(done: Done): void;
}

/** A file for a log: what is written is on the disk when it is done. */
export interface LogFile {
  /**
   * Writes all bytes at `position`, and makes the file longer if it ends before. They survive a power cut once `done`
   * is called, and must not change before. After an error, any part of them may be in the file.
   */
  write(position: number, bytes: Uint8Array, done: Done): void;
  /** Up to `length` bytes: fewer if the file ends before. Throws if it fails. */
  readSync(position: number, length: number): Uint8Array;
  /** The result may be a view of `memory`, which must have at least `length` bytes. */
  read(
    position: number,
    length: number,
    done: (error: Error | null, bytes: Uint8Array | null) => void,
    memory?: Uint8Array,
  ): void;
  /** Shortens the file to `length`, which must not exceed its size. Durable once `done` is called. */
  truncate?(length: number, done: Done): void;
  close(done: Done): void;
}

/**
 * Paths are those of `node:path`. Errors have the system's codes. A disk has all three of `freeBytes`, `sizeOf` and
 * `reserve`, or none.
 */
export interface Disk {
  /** Null if the file does not exist. */
  read(path: string): Promise<Uint8Array | null>;
  /**
   * Makes or replaces a file. With `sync`, the file has its old or its new content after a crash, and the new one once
   * this has resolved. Without `sync`, a crash may leave any content.
   */
  write(path: string, content: Uint8Array | string, options: { readonly sync: boolean }): Promise<void>;
  /** Rejects if the file does not exist. */
  open(path: string): Promise<OpenFile>;
  /**
   * Makes or replaces a file of zeros that has its place on the disk. The file is durable when this resolves; if it
   * rejects, there is none.
   */
  allocate(path: string, length: number): Promise<void>;
  /** Rejects if the file does not exist. With `readOnly`, the process needs no permission to write it. */
  openLog(path: string, options?: { readonly readOnly?: boolean }): Promise<LogFile>;
  /** The names in a folder; empty if it does not exist. */
  list(folder: string): Promise<readonly string[]>;
  /** Makes a folder and its missing parents, with `mode`. */
  makeFolder(path: string, mode?: number): Promise<void>;
  /** Renames a file or a folder, within one folder or to another. The new name is durable when this resolves. */
  rename(from: string, to: string): Promise<void>;
  /** Deletes a file, or a folder with its content. A missing path is no error. */
  remove(path: string): Promise<void>;
  /** Opens the store in a folder, or makes one. Rejects like `openLevelStore`. */
  openStore(folder: string, options?: LevelStoreOptions): Promise<Store>;
  /** Keeps every process from opening the store, like `lockLevel`. Resolves with a function that releases the lock. */
  lockStore(folder: string): Promise<() => Promise<void>>;
  /** Describes a fault in the store's own log, like `findLogFault`; null if none is found. */
  findStoreFault(folder: string): Promise<string | null>;
  /** Reads what is left of a store that `openStore` may refuse. It changes no file; the store must not be open. */
  readDamagedStore?(folder: string): Promise<DamagedStore>;
  /**
   * Verifies the checksums in the files of a store that is open. Resolves with the first fault, or null. `pause` is
   * awaited between two files.
   */
  verifyOpenStore?(folder: string, pause: () => Promise<void>): Promise<string | null>;
  /** Gives a file a second name, which is durable when this resolves. Rejects if the volume cannot do that. */
  link?(from: string, to: string): Promise<void>;
  /** The bytes that this process may still write to the volume of `folder`, which must exist. */
  freeBytes?(folder: string): Promise<number>;
  /** The length of a file; null if it does not exist. */
  sizeOf?(path: string): Promise<number | null>;
  /**
   * Makes or replaces a file that takes `length` bytes of the volume, also if that compresses files. The file is durable
   * when this resolves; if it rejects, as it does after `signal`, there is none.
   */
  reserve?(path: string, length: number, signal?: AbortSignal): Promise<void>;
}
