/** Drives a user's state as a replica would, in temporary directories. */

import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { DatabaseState, ReplicaState } from '../state/contracts.js';
import { MemoryDatabase } from '../state/memory-database.js';
import { DefinedState } from '../state/typed/defined-state.js';
import { hashOf } from '../state/values.js';
import { type CrashImage, takeImage, writeImage } from './crash-image.js';

export interface StateHarness<State extends ReplicaState = ReplicaState> {
  /** What you pass to `startReplica` as `state`. Several states are open at a time; the case closes them. */
  open(directory: string): State | Promise<State>;
  /** Returns a command for each `n` from 1 up, the same each time. Each must change what `read` returns. */
  command(n: number): Uint8Array;
  /** Returns all data but the checkpoint, as a value that `structuredClone` can copy. */
  read(state: State): unknown;
  /** The version that `apply` gets; default 0. */
  readonly version?: number;
}

export interface DatabaseHarness<State extends DatabaseState = DatabaseState> extends StateHarness<State> {}

export interface Contents {
  readonly data: unknown;
  /** In base64. */
  readonly checkpoint: string | null;
}

/** The databases and files of one case. */
export class Sandbox {
  readonly harness: StateHarness;
  readonly #folder: string;
  readonly #opened: TestedDatabase[] = [];
  #paths = 0;

  private constructor(harness: StateHarness, folder: string) {
    this.harness = harness;
    this.#folder = folder;
  }

  static async run(harness: StateHarness, body: (sandbox: Sandbox) => Promise<void>): Promise<void> {
    const sandbox = new Sandbox(harness, await mkdtemp(join(tmpdir(), 'understudy-database-')));
    try {
      await body(sandbox);
      for (const database of sandbox.#opened) await database.close();
    } finally {
      await Promise.allSettled(sandbox.#opened.map((database) => database.close()));
      await rm(sandbox.#folder, { recursive: true, force: true });
    }
  }

  newPath(): string {
    this.#paths += 1;
    return join(this.#folder, String(this.#paths));
  }

  /** Opens a database in a new directory, with the files of `image`. */
  create(image: CrashImage = new Map()): Promise<TestedDatabase> {
    const directory = this.newPath();
    writeImage(image, directory);
    return this.open(directory);
  }

  async open(directory: string): Promise<TestedDatabase> {
    const state = await this.harness.open(directory);
    const database = new TestedDatabase(
      this,
      directory,
      state,
      'commit' in state ? state : await MemoryDatabase.open(state, directory),
    );
    this.#opened.push(database);
    return database;
  }
}

export class TestedDatabase {
  readonly #sandbox: Sandbox;
  readonly #directory: string;
  readonly #state: ReplicaState;
  readonly #database: DatabaseState;
  #isClosed = false;

  constructor(sandbox: Sandbox, directory: string, state: ReplicaState, database: DatabaseState) {
    this.#sandbox = sandbox;
    this.#directory = directory;
    this.#state = state;
    this.#database = database;
  }

  /** Null unless the state comes from `defineState`. */
  get typed(): DefinedState | null {
    return this.#state instanceof DefinedState ? this.#state : null;
  }

  /** Applies the commands with these numbers, at indexes with gaps, and returns their results. */
  apply(...numbers: readonly number[]): unknown[] {
    const { harness } = this.#sandbox;
    return numbers.map((n) =>
      this.#database.apply({ index: 3 * n, data: harness.command(n), version: harness.version ?? 0 }),
    );
  }

  read(): unknown {
    return structuredClone(this.#sandbox.harness.read(this.#state));
  }

  digest(): string | undefined {
    return typeof this.#state.digest === 'function' ? hashOf(this.#state.digest()) : undefined;
  }

  async contents(): Promise<Contents> {
    const checkpoint = await this.#database.checkpoint();
    assert.ok(checkpoint === null || checkpoint instanceof Uint8Array, 'checkpoint must return a Uint8Array or null');
    return { data: this.read(), checkpoint: checkpoint && Buffer.from(checkpoint).toString('base64') };
  }

  /** Resolves with what must now be durable. The checkpoint is not text, and is a view of a larger buffer. */
  async commit(checkpointBytes: number): Promise<Contents> {
    const checkpoint = Uint8Array.from({ length: checkpointBytes + 1 }, (_, at) => 1 - at).subarray(1);
    const contents = { data: this.read(), checkpoint: Buffer.from(checkpoint).toString('base64') };
    await this.#database.commit(checkpoint);
    return contents;
  }

  /** Resolves with the file, moved away from any others that the database has put beside it. */
  async backup(): Promise<string> {
    const [written, moved] = [this.#sandbox.newPath(), this.#sandbox.newPath()];
    await this.#database.backup(written);
    assert.ok((await stat(written)).isFile(), 'backup must write one file');
    await rename(written, moved);
    return moved;
  }

  async install(file: string): Promise<void> {
    await this.#database.install(file);
    await rm(file, { force: true });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#database.close();
  }

  async reopen(): Promise<TestedDatabase> {
    await this.close();
    return this.#sandbox.open(this.#directory);
  }

  /** What a restart would find if the process were killed now. */
  afterCrash(): Promise<Contents> {
    return this.#recover(takeImage(this.#directory));
  }

  /** The same for each turn of the event loop in which `work` is pending. */
  async afterCrashesDuring(work: Promise<unknown>): Promise<Contents[]> {
    const images: CrashImage[] = [];
    const done = work.then(() => true);
    do {
      const image = takeImage(this.#directory);
      if (!isDeepStrictEqual(image, images.at(-1))) images.push(image);
    } while (!(await Promise.race([done, setImmediate(false)])));
    const found: Contents[] = [];
    for (const image of images) found.push(await this.#recover(image));
    return found;
  }

  async #recover(image: CrashImage): Promise<Contents> {
    return (await this.#sandbox.create(image)).contents();
  }
}
