/**
 * The saved key index of a state database: a folder beside it, with a file for each piece, and one for each flush that
 * has deleted versions since. It only makes the next start faster: what a crash has damaged is ignored by the state.
 */
import { dirname, join } from 'node:path';
import type { Mvcc, SavedIndex } from '@understudy/mvcc';
import type { Disk, OpenFile } from '@understudy/store';

/** Their encoding takes a few milliseconds. */
const VERSIONS_A_PIECE = 4096;
/** Pieces that are read at a time: each takes four calls of the system, and a thread between them. */
const READ_AHEAD = 4;
/** Ends the name of the folder of an index that is being saved. */
const NEXT = '.next';
/** Begins the name of a list of deleted versions; its number follows. */
const DROP_LIST = 'dropped.';
/** The index leaves so much of the disk to the log and the state: a compaction may be what frees a full one. */
const SPARED_BYTES = 32 * 1024 * 1024;
/** Overwrites the format version of the first piece. */
const INVALID = new Uint8Array(8);

export function indexFolderOf(database: string): string {
  return `${database}.index`;
}

export class IndexFolder implements SavedIndex {
  readonly #path: string;
  /** The first pieces of the stored index and of one that replaces it. They are open, so that `invalidate` can write at once. */
  #first: OpenFile[] = [];
  /** A damaged record was found: there must be no index until the state has been opened again. */
  isInvalid = false;
  /** Pieces that are read before they are asked for, by their numbers. */
  readonly #ahead = new Map<number, Promise<Uint8Array | null>>();
  /** How many lists of deleted versions the index has. */
  dropLists = 0;
  /** The index was deleted because it could not be updated, and no save has begun since. */
  isLost = false;
  /** Lists are added, and the index is replaced, one at a time. */
  #changes: Promise<void> = Promise.resolve();

  constructor(
    private readonly disk: Disk,
    /** The directory of the database. */
    database: string,
  ) {
    this.#path = indexFolderOf(database);
  }

  get exists(): boolean {
    return this.#first.length > 0;
  }

  read(piece: number, done: (bytes: Uint8Array | null) => void): void {
    for (let next = piece; next < piece + READ_AHEAD; next++) {
      if (!this.#ahead.has(next)) this.#ahead.set(next, this.#read(String(next)));
    }
    void this.#ahead.get(piece)?.then(done);
    this.#ahead.delete(piece);
  }

  readDropList(list: number, done: (bytes: Uint8Array | null) => void): void {
    void this.#read(`${DROP_LIST}${list}`).then(done);
  }

  /** To be called before `invalidate` or `addDropList` can be needed. */
  async prepare(): Promise<void> {
    try {
      await this.#openFirst(this.#path);
      const names = new Set(await this.disk.list(this.#path));
      while (names.has(`${DROP_LIST}${this.dropLists}`)) this.dropLists++;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
      // The next start must not use an index that this process could neither update nor invalidate.
      this.isLost = true;
      await this.remove();
    }
  }

  /** If the list cannot be written, the index does not fit any more, and is deleted. */
  addDropList(list: Uint8Array): void {
    void this.#change(async () => {
      if (!this.exists) return;
      await this.#write(join(this.#path, `${DROP_LIST}${this.dropLists++}`), list).catch(() => {
        this.isLost = true;
        return this.#remove();
      });
    });
  }

  /** Deletes the index. */
  remove(): Promise<void> {
    return this.#change(() => this.#remove());
  }

  /**
   * Replaces the index by that of the last flush. `pause` is awaited between steps; if it rejects, the earlier index
   * stays. It also stays if the new one would leave less free space than `headroomBytes`.
   */
  async save(mvcc: Mvcc, pause: () => Promise<void>, headroomBytes = 0): Promise<void> {
    const next = `${this.#path}${NEXT}`;
    this.isLost = false;
    await this.disk.remove(next);
    await this.disk.makeFolder(next);
    const sparedBytes = Math.max(SPARED_BYTES, headroomBytes);
    const index = mvcc.saveIndex();
    try {
      for (let number = 0; ; number++) {
        while (!index.prepare(VERSIONS_A_PIECE)) await pause();
        const piece = index.next(VERSIONS_A_PIECE);
        if (piece === null) break;
        if (number > 0) await pause();
        await this.#write(join(next, String(number)), piece, sparedBytes);
      }
      await this.#change(() => this.#replaceBy(next));
    } catch (error) {
      // It would only take space.
      await this.disk.remove(next);
      throw error;
    } finally {
      index.close();
    }
  }

  /** The next start reads every record, even if the process ends as soon as this returns. */
  invalidate(): void {
    this.isInvalid = true;
    try {
      for (const file of this.#first) file.write(INVALID);
    } catch {
      // The disk fails: then the next start may use the index once more, and come here again.
    }
  }

  async close(): Promise<void> {
    await this.#changes;
    this.#close(this.#first.splice(0));
  }

  /** An unreadable file is as safe as a missing one: the sums then differ, and the state is opened from its records. */
  #read(name: string): Promise<Uint8Array | null> {
    return this.disk.read(join(this.#path, name)).catch(() => null);
  }

  async #write(path: string, bytes: Uint8Array, sparedBytes = SPARED_BYTES): Promise<void> {
    const freeBytes = (await this.disk.freeBytes?.(dirname(path))) ?? Number.POSITIVE_INFINITY;
    if (freeBytes < bytes.length + sparedBytes) throw new Error('the disk is nearly full');
    // Or the system would write a whole large index at once, half a minute later, and hold up the syncs of the log.
    await this.disk.write(path, bytes, { sync: true });
  }

  async #remove(): Promise<void> {
    this.dropLists = 0;
    // What stays of it is ignored by the next start, or still fits.
    await this.disk.remove(this.#path).catch(() => undefined);
    this.#close(this.#first.splice(0));
  }

  #change(change: () => Promise<void>): Promise<void> {
    const changed = this.#changes.then(change);
    this.#changes = changed.catch(() => undefined);
    return changed;
  }

  async #replaceBy(next: string): Promise<void> {
    await this.#openFirst(next);
    if (this.isInvalid) throw new Error('a damaged record was found');
    await this.disk.remove(this.#path);
    await this.disk.rename(next, this.#path);
    this.dropLists = 0;
    this.isLost = false;
    this.#close(this.#first.splice(0, this.#first.length - 1));
  }

  async #openFirst(folder: string): Promise<void> {
    this.#first.push(await this.disk.open(join(folder, '0')));
  }

  #close(files: readonly OpenFile[]): void {
    for (const file of files) file.close(() => undefined);
  }
}
