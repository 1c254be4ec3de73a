/**
 * The saved key index of a state database: a folder beside it, with a file for each piece. It only makes the next start
 * faster. So nothing is synced, and a file that a crash has damaged is ignored by the state.
 */
import { join } from 'node:path';
import type { Mvcc, SavedIndex } from '@understudy/mvcc';
import type { Disk, OpenFile } from '@understudy/store';

/** Their encoding takes a few milliseconds. */
const VERSIONS_A_PIECE = 4096;
/** Pieces that are read at a time: each takes four calls of the system, and a thread between them. */
const READ_AHEAD = 4;
/** Ends the name of the folder of an index that is being saved. */
const NEXT = '.next';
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

  constructor(
    private readonly disk: Disk,
    /** The directory of the database. */
    database: string,
  ) {
    this.#path = indexFolderOf(database);
  }

  read(piece: number, done: (bytes: Uint8Array | null) => void): void {
    for (let next = piece; next < piece + READ_AHEAD; next++) {
      if (!this.#ahead.has(next))
        this.#ahead.set(
          next,
          this.disk.read(join(this.#path, String(next))).catch(() => null),
        );
    }
    void this.#ahead.get(piece)?.then(done);
    this.#ahead.delete(piece);
  }

  /** To be called before `invalidate` can be needed. */
  async prepare(): Promise<void> {
    await this.#openFirst(this.#path).catch(() => undefined);
  }

  /**
   * Replaces the index by that of the last flush. `pause` is awaited between pieces; if it rejects, the earlier index
   * stays.
   */
  async save(mvcc: Mvcc, pause: () => Promise<void>): Promise<void> {
    const next = `${this.#path}${NEXT}`;
    await this.disk.remove(next);
    await this.disk.makeFolder(next);
    const index = mvcc.saveIndex();
    try {
      for (let piece = index.next(VERSIONS_A_PIECE), number = 0; piece !== null; number++) {
        await this.disk.write(join(next, String(number)), piece, { sync: false });
        piece = index.next(VERSIONS_A_PIECE);
        if (piece !== null) await pause();
      }
      await this.#openFirst(next);
      if (this.isInvalid) throw new Error('a damaged record was found');
      await this.disk.remove(this.#path);
      await this.disk.rename(next, this.#path);
      this.#close(this.#first.splice(0, this.#first.length - 1));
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

  close(): void {
    this.#close(this.#first.splice(0));
  }

  async #openFirst(folder: string): Promise<void> {
    this.#first.push(await this.disk.open(join(folder, '0')));
  }

  #close(files: readonly OpenFile[]): void {
    for (const file of files) file.close(() => undefined);
  }
}
