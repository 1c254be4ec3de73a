/** The files of snapshots: those that are being sent, and the one that was received and is not installed yet. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StagedSnapshot, StateSnapshot } from '@understudy/raft-node';
import { systemDisk } from '@understudy/store';
import { writeDurably } from '../directory/durable-file.js';

const RECEIVED = 'received';
/** Describes the received file, and is written only when that is durable. */
const MARK = 'received.json';
const CHUNK_BYTES = 256 * 1024;

export class SnapshotFiles {
  staged: StagedSnapshot | null;
  readonly #folder: string;
  #made = 0;
  #discarding: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, staged: StagedSnapshot | null) {
    this.#folder = folder;
    this.staged = staged;
  }

  /** Deletes everything that a crash has left, except a complete and intact received snapshot. */
  static async open(folder: string): Promise<SnapshotFiles> {
    await systemDisk.makeFolder(folder);
    const staged = await readStaged(folder).catch(() => null);
    const kept = staged === null ? [] : [RECEIVED, MARK];
    for (const name of await systemDisk.list(folder))
      if (!kept.includes(name)) await systemDisk.remove(join(folder, name));
    return new SnapshotFiles(folder, staged);
  }

  get receivedFile(): string {
    return join(this.#folder, RECEIVED);
  }

  /** `write` creates the file, which is deleted when the snapshot is closed. */
  async make(meta: SnapshotMeta, write: (file: string) => void | Promise<void>): Promise<StateSnapshot> {
    this.#made += 1;
    const file = join(this.#folder, `outgoing-${this.#made}`);
    const close = (): void => void rm(file, { force: true }).catch(() => undefined);
    try {
      await write(file);
      return { meta, sizeHint: (await stat(file)).size, chunks: (signal) => chunksOf(file, signal), close };
    } catch (error) {
      close();
      throw error;
    }
  }

  async stage(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot> {
    await this.discard();
    try {
      await writeFile(this.receivedFile, chunks, { flush: true });
      const staged = { meta, hash: await hashOf(this.receivedFile) };
      await writeDurably(this.#folder, MARK, JSON.stringify(staged));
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
    const remove = (name: string): Promise<void> => rm(join(this.#folder, name), { force: true });
    this.#discarding = this.#discarding.then(() => Promise.allSettled([MARK, RECEIVED].map(remove)));
    return this.#discarding;
  }

  async close(): Promise<void> {
    await this.#discarding;
  }
}

async function readStaged(folder: string): Promise<StagedSnapshot | null> {
  const staged: StagedSnapshot = JSON.parse(await readFile(join(folder, MARK), 'utf8'));
  return staged.hash === (await hashOf(join(folder, RECEIVED))) ? staged : null;
}

async function* chunksOf(file: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
  yield* createReadStream(file, { highWaterMark: CHUNK_BYTES, signal });
}

async function hashOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of chunksOf(file)) hash.update(chunk);
  return hash.digest('hex');
}
