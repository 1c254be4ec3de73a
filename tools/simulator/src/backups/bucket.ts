/** An object store in memory, with a correct clock. It answers at once: `StoreLink` adds the way to it. */
import { BackupError, ObjectLockedError, type ObjectStore, type StoredObject } from '@understudy/backup';
import { COMMON_CLOCKS } from '../machines/virtual-process.js';
import type { VirtualClock } from '../virtual-clock.js';

export const BACKUP_URL = 'file:///backups';

export class Bucket implements ObjectStore {
  /** No object can be replaced or deleted. */
  isLocked = false;
  /** False for a missing directory. */
  exists = true;

  constructor(
    private readonly clock: VirtualClock,
    readonly url = BACKUP_URL,
    /** By name, in the order in which they were written. */
    readonly objects = new Map<string, { readonly content: Buffer; readonly atMs: number }>(),
  ) {}

  async create(): Promise<void> {
    this.exists = true;
  }

  async put(name: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.write(name, await contentOf(chunks));
  }

  async *get(name: string): AsyncGenerator<Uint8Array> {
    yield this.read(name);
  }

  async list(folder: string, after: string): Promise<StoredObject[]> {
    this.checkExists();
    return [...this.objects]
      .filter(([name]) => name > after && name.startsWith(folder) && name.lastIndexOf('/') === folder.length)
      .map(([name, { content, atMs }]) => ({ name, bytes: content.length, storedAtMs: wallClockAt(atMs) }))
      .reverse();
  }

  async folders(): Promise<string[]> {
    this.checkExists();
    return [...new Set([...this.objects.keys()].flatMap((name) => name.split('/', 2).slice(0, -1)))].reverse();
  }

  async delete(name: string): Promise<void> {
    this.remove(name);
  }

  async sweep(): Promise<void> {}

  close(): void {}

  write(name: string, content: Buffer): void {
    this.remove(name);
    this.objects.set(name, { content, atMs: this.clock.now });
  }

  read(name: string): Buffer {
    this.checkExists();
    const object = this.objects.get(name);
    if (object === undefined) throw new BackupError('not-found', `${name} does not exist`);
    return Buffer.from(object.content);
  }

  private remove(name: string): void {
    this.checkExists();
    if (this.isLocked && this.objects.has(name)) throw new ObjectLockedError(`${name} is locked`);
    this.objects.delete(name);
  }

  private checkExists(): void {
    if (!this.exists) throw new BackupError('unavailable', `${this.url} does not exist`);
  }
}

/** What a correct clock shows at this time of the run. */
export function wallClockAt(atMs: number): number {
  return Math.floor(COMMON_CLOCKS.epochMs + atMs);
}

export async function contentOf(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const copies: Buffer[] = [];
  for await (const chunk of chunks) copies.push(Buffer.from(chunk));
  return Buffer.concat(copies);
}
