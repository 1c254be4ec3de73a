/**
 * The content of a disk in memory: folders, files and stores, by path. It outlives the processes that use it, and can
 * lose what a power cut would lose.
 */
import { dirname, sep } from 'node:path';
import { copyOfBytes, MemoryMedium } from './memory-medium.js';

export class MemoryFile {
  /** Null until something of the file has been synced. */
  #durable: Uint8Array | null = null;
  #writing: { readonly position: number; readonly bytes: Uint8Array } | null = null;

  constructor(public content: Uint8Array) {}

  sync(): void {
    this.#durable = copyOfBytes(this.content);
  }

  /** A write that includes its sync begins. Until it is finished, a power cut leaves a part of it. */
  startWrite(position: number, bytes: Uint8Array): void {
    this.#writing = { position, bytes };
  }

  finishWrite(): void {
    if (this.#writing !== null) this.#write(this.#writing.position, this.#writing.bytes);
    this.#writing = null;
  }

  /** The first `kept(length)` bytes of a running write remain. Returns false if nothing is left of the file. */
  crash(kept: (count: number) => number = () => 0): boolean {
    if (this.#writing !== null) {
      const { position, bytes } = this.#writing;
      this.#write(position, bytes.subarray(0, kept(bytes.length)));
    }
    this.#writing = null;
    if (this.#durable === null) return false;
    this.content = copyOfBytes(this.#durable);
    return true;
  }

  clone(): MemoryFile {
    const copy = new MemoryFile(copyOfBytes(this.content));
    copy.#durable = this.#durable && copyOfBytes(this.#durable);
    return copy;
  }

  #write(position: number, bytes: Uint8Array): void {
    this.content = overwritten(this.content, position, bytes);
    this.#durable = overwritten(this.#durable ?? new Uint8Array(), position, bytes);
  }
}

/** The same memory, unless the bytes go beyond its end. */
function overwritten(content: Uint8Array, position: number, bytes: Uint8Array): Uint8Array {
  const end = position + bytes.length;
  const target = end > content.length ? new Uint8Array(end) : content;
  if (target !== content) target.set(content);
  target.set(bytes, position);
  return target;
}

/** A folder has no content of its own. */
type Entry = 'folder' | MemoryFile | MemoryMedium;

export class MemoryFiles {
  readonly #entries = new Map<string, Entry>();
  /** The size of the volume. A write that needs more than is free fails, and changes nothing. */
  capacityBytes = Number.POSITIVE_INFINITY;

  /** The bytes of all files, and of the keys and values of all stores. */
  get usedBytes(): number {
    let bytes = 0;
    for (const entry of this.#entries.values()) {
      if (entry !== 'folder') bytes += entry instanceof MemoryFile ? entry.content.length : entry.bytes;
    }
    return bytes;
  }

  get freeBytes(): number {
    const { capacityBytes } = this;
    return Number.isFinite(capacityBytes) ? Math.max(0, capacityBytes - this.usedBytes) : capacityBytes;
  }

  get(path: string): Entry | undefined {
    return this.#entries.get(path);
  }

  /** Also makes the parent folders. */
  set(path: string, entry: Entry): void {
    for (let above = dirname(path); !this.#entries.has(above) && above !== dirname(above); above = dirname(above)) {
      this.#entries.set(above, 'folder');
    }
    this.#entries.set(path, entry);
  }

  names(folder: string): string[] {
    const start = folder + sep;
    const paths = [...this.#entries.keys()].filter((path) => path.startsWith(start));
    return paths.map((path) => path.slice(start.length)).filter((name) => !name.includes(sep));
  }

  /** Returns false if `from` does not exist. Anything at `to` is replaced. */
  move(from: string, to: string): boolean {
    const moved = this.#at(from);
    if (moved.length === 0) return false;
    this.remove(to);
    for (const [path, entry] of moved) {
      this.#entries.delete(path);
      this.set(to + path.slice(from.length), entry);
    }
    return true;
  }

  remove(path: string): void {
    for (const [found] of this.#at(path)) this.#entries.delete(found);
  }

  /** The process has ended: everything that it wrote stays. */
  closeAll(): void {
    for (const entry of this.#entries.values()) if (entry instanceof MemoryMedium) entry.crash(entry.unsyncedBatches);
  }

  /**
   * The power fails. Of the unsynced batches of each store, the oldest `kept(count)` remain, and of each write that is
   * running as many bytes.
   */
  crash(kept: (count: number) => number = () => 0): void {
    for (const [path, entry] of this.#entries) {
      if (entry instanceof MemoryMedium) entry.crash(kept(entry.unsyncedBatches));
      else if (entry instanceof MemoryFile && !entry.crash(kept)) this.#entries.delete(path);
    }
  }

  /** An independent copy, like an image of the disk. */
  clone(): MemoryFiles {
    const copy = new MemoryFiles();
    copy.capacityBytes = this.capacityBytes;
    for (const [path, entry] of this.#entries) copy.#entries.set(path, entry === 'folder' ? entry : entry.clone());
    return copy;
  }

  #at(path: string): [string, Entry][] {
    return [...this.#entries].filter(([found]) => found === path || found.startsWith(path + sep));
  }
}
