/** The files of snapshots: those that are being sent, and the one that was received and is not installed yet. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StagedSnapshot, StateSnapshot } from '@understudy/raft-node';
import type { Disk } from '@understudy/store';

const RECEIVED = 'received';
/** Describes the received file, and is written only when that is durable. */
const MARK = 'received.json';
const CHUNK_BYTES = 256 * 1024;
/** Each write includes a sync, so received chunks are gathered up to this size. */
const WRITE_BYTES = 8 * 1024 * 1024;

export class SnapshotFiles {
  staged: StagedSnapshot | null;
  readonly #folder: string;
  readonly #disk: Disk;
  #made = 0;
  #discarding: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, disk: Disk, staged: StagedSnapshot | null) {
    this.#folder = folder;
    this.#disk = disk;
    this.staged = staged;
  }

  /** Deletes everything that a crash has left, except a complete and intact received snapshot. */
  static async open(folder: string, disk: Disk): Promise<SnapshotFiles> {
    await disk.makeFolder(folder);
    const staged = await readStaged(disk, folder).catch(() => null);
    const kept = staged === null ? [] : [RECEIVED, MARK];
    for (const name of await disk.list(folder)) if (!kept.includes(name)) await disk.remove(join(folder, name));
    return new SnapshotFiles(folder, disk, staged);
  }

  get receivedFile(): string {
    return join(this.#folder, RECEIVED);
  }

  /** `write` creates the file, which is deleted when the snapshot is closed. */
  async make(meta: SnapshotMeta, write: (file: string) => void | Promise<void>): Promise<StateSnapshot> {
    this.#made += 1;
    const file = join(this.#folder, `outgoing-${this.#made}`);
    const close = (): void => void this.#disk.remove(file).catch(() => undefined);
    try {
      await write(file);
      const size = await this.#disk.sizeOf?.(file);
      if (size === null) throw new Error(`backup did not create ${file}`);
      return { meta, sizeHint: size ?? 0, chunks: (signal) => readChunks(this.#disk, file, signal), close };
    } catch (error) {
      close();
      throw error;
    }
  }

  async stage(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot> {
    await this.discard();
    try {
      await writeChunks(this.#disk, this.receivedFile, chunks);
      const staged = { meta, hash: await hashOf(this.#disk, this.receivedFile) };
      await this.#disk.write(join(this.#folder, MARK), JSON.stringify(staged), { sync: true });
      this.staged = staged;
      return staged;
    } catch (error) {
      await this.discard();
      throw error;
    }
  }

  /** Never rejects: the next start deletes what is left. */
  discard(): Promise<unknown> {
    this.staged = null;
    const remove = (name: string): Promise<void> => this.#disk.remove(join(this.#folder, name));
    this.#discarding = this.#discarding.then(() => Promise.allSettled([MARK, RECEIVED].map(remove)));
    return this.#discarding;
  }

  async close(): Promise<void> {
    await this.#discarding;
  }
}

async function readStaged(disk: Disk, folder: string): Promise<StagedSnapshot | null> {
  const mark = await disk.read(join(folder, MARK));
  if (mark === null) return null;
  const staged: StagedSnapshot = JSON.parse(Buffer.from(mark).toString());
  return staged.hash === (await hashOf(disk, join(folder, RECEIVED))) ? staged : null;
}

async function* readChunks(disk: Disk, path: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
  const file = await disk.openLog(path, { readOnly: true });
  try {
    for (let position = 0; ;) {
      const chunk = await promisify(file.read).call(file, position, CHUNK_BYTES);
      signal?.throwIfAborted();
      if (chunk === null || chunk.length === 0) return;
      position += chunk.length;
      yield chunk;
    }
  } finally {
    await promisify(file.close).call(file);
  }
}

async function writeChunks(disk: Disk, path: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  await disk.allocate(path, 0);
  const file = await disk.openLog(path);
  const gathered: Uint8Array[] = [];
  let receivedBytes = 0;
  let writtenBytes = 0;
  const write = async (): Promise<void> => {
    await promisify(file.write).call(file, writtenBytes, Buffer.concat(gathered.splice(0)));
    writtenBytes = receivedBytes;
  };
  try {
    for await (const chunk of chunks) {
      gathered.push(chunk);
      receivedBytes += chunk.length;
      if (receivedBytes - writtenBytes >= WRITE_BYTES) await write();
    }
    await write();
  } finally {
    await promisify(file.close).call(file);
  }
}

async function hashOf(disk: Disk, path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of readChunks(disk, path)) hash.update(chunk);
  return hash.digest('hex');
}
