/**
 * The state machine of a replica: the user's state and the cluster's tables. The last byte of an entry is the kind of a
 * table command, or 0 for a command of the user. Commits, backups and installs run one at a time.
 */

import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';
import type { Command, StagedSnapshot, StateMachine, StateSnapshot } from '@understudy/raft-node';
import { type Disk, systemDisk } from '@understudy/store';
import type { AutomationTable } from '../tables/automation-table.js';
import { applyChange, type ClusterTables } from '../tables/conf-changes.js';
import type { MemberState } from '../tables/member-state.js';
import type { MemberTable } from '../tables/member-table.js';
import type { StandbyTable } from '../tables/standby-table.js';
import { type TableCommand, tableCommands } from '../tables/table-commands.js';
import { CheckpointTables } from './checkpoint.js';
import type { DatabaseState, ReplicaState, StateFactory } from './contracts.js';
import { type OpenedState, openDatabase } from './open-database.js';
import { SnapshotFiles } from './snapshot-files.js';

export const USER_COMMAND = 0;

const BY_KIND = new Map<number, TableCommand>(Object.values(tableCommands).map((command) => [command.kind, command]));

export function encodeEntry(kind: number, request: Uint8Array): Uint8Array {
  const entry = Buffer.allocUnsafe(request.length + 1);
  entry.set(request);
  entry[request.length] = kind;
  return entry;
}

type Events = Record<keyof ClusterTables, []> & { failure: [Error] };

export class ClusterStateMachine<State extends ReplicaState = ReplicaState>
  extends EventEmitter<Events>
  implements StateMachine, MemberState
{
  /** durable.index <= applied.index */
  durable: SnapshotMeta;
  applied: SnapshotMeta;
  /** For the check of the disk. */
  isCommitting = false;
  readonly #state: State;
  readonly #database: DatabaseState;
  readonly #snapshots: SnapshotFiles;
  #tables: CheckpointTables;
  /** Never rejects. */
  #queue: Promise<unknown> = Promise.resolve();
  #isInstalling = false;
  #isClosed = false;
  /** Set once the user's state may not match `applied`. It is never committed or read again. */
  #failure: Error | null = null;

  private constructor({ state, database }: OpenedState<State>, snapshots: SnapshotFiles, tables: CheckpointTables) {
    super();
    this.#state = state;
    this.#database = database;
    this.#snapshots = snapshots;
    this.#tables = tables;
    this.durable = tables.loadedAt;
    this.applied = tables.loadedAt;
  }

  static async open<State extends ReplicaState>(
    factory: StateFactory<State>,
    folder: string,
    disk: Disk = systemDisk,
  ): Promise<ClusterStateMachine<State>> {
    const snapshots = await SnapshotFiles.open(join(folder, 'snapshots'), disk);
    const opened = await openDatabase(factory, join(folder, 'data'), disk);
    try {
      return new ClusterStateMachine(opened, snapshots, new CheckpointTables(await opened.database.checkpoint()));
    } catch (error) {
      await opened.database.close();
      throw error;
    }
  }

  get members(): MemberTable {
    return this.#tables.members;
  }

  get ladder(): AutomationTable {
    return this.#tables.ladder;
  }

  get standbys(): StandbyTable {
    return this.#tables.standbys;
  }

  get version(): number {
    return this.ladder.version;
  }

  get confState(): ConfState {
    return this.applied.confState;
  }

  /** The user's state; null while it must not be read. */
  get readable(): State | null {
    return this.#isInstalling || this.#isClosed || this.#failure !== null ? null : this.#state;
  }

  apply({ index, term, data }: Command<unknown>): unknown {
    const kind = data[data.length - 1] as number;
    // A copy, since the log keeps the entry. It comes from Node's pool: the allocator would cost more than the rest.
    const request = Buffer.allocUnsafe(data.length - 1);
    request.set(data.subarray(0, -1));
    try {
      if (kind !== USER_COMMAND) return this.#changeTable(kind, request, term);
      const result = this.#database.apply({ index, data: request });
      if (result instanceof Promise) throw new TypeError('apply must be synchronous, but returned a promise');
      return result;
    } catch (error) {
      throw this.#failed(error);
    }
  }

  applyConfChange(change: ConfChange | null, { index, term, confState }: SnapshotMeta): void {
    if (change !== null) applyChange(change, this.#tables, confState);
    this.applied = { index, term, confState };
    this.#announce('members');
  }

  appliedTo(index: number, term: number): void {
    this.applied = { index, term, confState: this.confState };
  }

  flush(done: (error: Error | null, durable: SnapshotMeta | null) => void): void {
    this.#enqueue(() => this.#commit(), done);
  }

  openSnapshot(done: (error: Error | null, snapshot: StateSnapshot | null) => void): void {
    this.#enqueue(async () => this.#snapshots.make(await this.#commit(), (file) => this.#database.backup(file)), done);
  }

  stageSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot> {
    return this.#snapshots.stage(meta, chunks);
  }

  stagedSnapshot(): StagedSnapshot | null {
    return this.#snapshots.staged;
  }

  installSnapshot(staged: StagedSnapshot, done: (error: Error | null) => void): void {
    this.#enqueue(() => this.#install(staged), done);
  }

  discardStaged(): void {
    void this.#snapshots.discard();
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#queue;
    await this.#snapshots.close();
    await this.#database.close();
  }

  #changeTable(kind: number, request: Uint8Array, term: number): object {
    const command = BY_KIND.get(kind);
    if (command === undefined)
      throw new Error(`the log has a command of kind ${kind}, which this release does not know`);
    this.#announce(command.table);
    return command.apply(command.codec.decode(request), this.#tables, { term });
  }

  /** After the turn, since listeners propose. */
  #announce(table: keyof ClusterTables): void {
    queueMicrotask(() => this.emit(table));
  }

  #enqueue<Value>(work: () => Promise<Value>, done: (error: Error | null, value: Value | null) => void): void {
    this.#queue = this.#queue.then(work).then(
      (value) => done(null, value),
      (error: Error) => done(error, null),
    );
  }

  async #commit(): Promise<SnapshotMeta> {
    if (this.#failure !== null) throw this.#failure;
    const meta = this.applied;
    this.isCommitting = true;
    try {
      await this.#database.commit(this.#tables.encode(meta));
      this.durable = meta;
      return meta;
    } catch (error) {
      throw this.#failed(error);
    } finally {
      this.isCommitting = false;
    }
  }

  async #install({ meta, hash }: StagedSnapshot): Promise<void> {
    this.#isInstalling = true;
    try {
      // Otherwise it was installed before a crash.
      if (this.#snapshots.staged?.hash === hash) await this.#database.install(this.#snapshots.receivedFile);
      const tables = new CheckpointTables(await this.#database.checkpoint());
      const { index } = tables.loadedAt;
      if (index !== meta.index)
        throw new Error(`after the install of snapshot ${meta.index}, the checkpoint is that of index ${index}`);
      this.#tables = tables;
      this.durable = tables.loadedAt;
      this.applied = tables.loadedAt;
    } catch (error) {
      throw this.#failed(error);
    } finally {
      this.#isInstalling = false;
    }
    await this.#snapshots.discard();
    for (const table of ['ladder', 'standbys', 'members'] as const) this.#announce(table);
  }

  #failed(cause: unknown): Error {
    this.#failure ??= cause instanceof Error ? cause : new Error(String(cause), { cause });
    return this.#failure;
  }
}
