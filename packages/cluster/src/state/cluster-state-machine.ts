/**
 * The state machine of a replica: the user's state and the cluster's tables. Commits, backups and installs run one at a
 * time. The proposer of a user's command sets `local`, and gets a copy of the result.
 */

import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';
import type { Command, StagedSnapshot, StateMachine, StateSnapshot } from '@understudy/raft-node';
import { type Disk, systemDisk } from '@understudy/store';
import { ClusterError } from '../runtime/errors.js';
import type { AutomationTable } from '../tables/automation-table.js';
import { applyChange, type ClusterTables } from '../tables/conf-changes.js';
import type { MemberState } from '../tables/member-state.js';
import type { MemberTable } from '../tables/member-table.js';
import type { StandbyTable } from '../tables/standby-table.js';
import { type TableCommand, tableCommands } from '../tables/table-commands.js';
import { CheckpointTables, TRANSACTIONS_SINCE } from './checkpoint.js';
import type { Comparison, ComparisonStep } from './comparison.js';
import type { DatabaseState, ReplicaState, StateFactory } from './contracts.js';
import {
  allHaveShape,
  allRun,
  allRunSameCode,
  codeVersionOf,
  commonVersion,
  reshapedMembers,
} from './deployed-code.js';
import {
  type CommandHeader,
  decodeIdentified,
  IDENTIFIED_COMMAND,
  RAISE_VERSION,
  RELEASE_PART,
  RESHAPE,
  USER_COMMAND,
} from './entries.js';
import { applyIdentified } from './identified-command.js';
import { MemoryDatabase } from './memory-database.js';
import { whyNewClusterWaits } from './new-cluster.js';
import { type AppCode, MissingCommandError, refuseOlderCode, writeVersionFile } from './older-code.js';
import { checkCode, type OpenedState, openDatabase } from './open-database.js';
import { type Adoption, addPart, type Migration } from './release-entries.js';
import { SaveSchedule } from './save-schedule.js';
import { SnapshotFiles } from './snapshot-files.js';
import { hasBug, markDoubtful } from './typed/command-result.js';
import { DefinedState, UnsavableError } from './typed/defined-state.js';
import { decodeValue } from './typed/encoding.js';
import type { Reshape } from './typed/legacy/known-fields.js';
import { copyValue } from './values.js';

const BY_KIND = new Map<number, TableCommand>(Object.values(tableCommands).map((command) => [command.kind, command]));

type Events = Record<keyof ClusterTables, []> & {
  failure: [Error];
  /** The user's state may have changed. Emitted during the turn. */
  changed: [];
  /** Emitted while the state is that of this index, which the members compare. */
  compare: [index: number];
  /** The same for each further part of a typed state's digest. */
  'next-part': [];
  /** A snapshot or a release has replaced objects of the state. */
  replaced: [];
};

interface Owner extends AppCode {
  readonly memberId: number;
}

/** For work on a stopped member, which applies no command. */
const NO_OWNER: Owner = { memberId: 0, version: 0 };

interface StateParts<State> extends OpenedState<State> {
  readonly owner: Owner;
  readonly snapshots: SnapshotFiles;
  readonly markVersion: (version: number) => Promise<void>;
}

export class ClusterStateMachine<State extends ReplicaState = ReplicaState>
  extends EventEmitter<Events>
  implements StateMachine, MemberState
{
  /** durable.index <= applied.index */
  durable: SnapshotMeta;
  applied: SnapshotMeta;
  /** For the check of the disk. */
  isCommitting = false;
  readonly saves = new SaveSchedule();
  /** The user's state, if it comes from `defineState`. */
  readonly typed: DefinedState | null;
  /** The last entry that changed the user's state or a member. */
  changedIndex = 0;
  /** The last typed command that was no transaction, and so may have stored any value. uncheckedIndex <= changedIndex */
  uncheckedIndex = 0;
  readonly #owner: Owner;
  readonly #markVersion: StateParts<State>['markVersion'];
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

  private constructor({ state, database, snapshots, owner, markVersion }: StateParts<State>, tables: CheckpointTables) {
    super();
    this.#owner = owner;
    this.#markVersion = markVersion;
    this.#state = state;
    this.typed = state instanceof DefinedState ? state : null;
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
    owner = NO_OWNER,
  ): Promise<ClusterStateMachine<State>> {
    const snapshots = await SnapshotFiles.open(join(folder, 'snapshots'), disk);
    const opened = await openDatabase(factory, join(folder, 'data'), disk);
    try {
      const tables = new CheckpointTables(await opened.database.checkpoint(), owner.version);
      if (owner !== NO_OWNER) checkCode(owner, opened.state, tables);
      const markVersion = (version: number): Promise<void> => writeVersionFile(folder, disk, version);
      return new ClusterStateMachine({ ...opened, snapshots, owner, markVersion }, tables);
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

  get appVersion(): number {
    return this.#tables.appVersion;
  }

  get app(): Readonly<
    Pick<CheckpointTables, 'requiredCode' | 'shapeVersion' | 'usedCommands' | 'ids' | 'chosenIds' | 'origin' | 'paths'>
  > {
    return this.#tables;
  }

  /** Null unless this is a typed state that a new cluster must not use yet. */
  get whyTooNew(): string | null {
    return this.typed && whyNewClusterWaits(this.#tables, this.confState);
  }

  get comparison(): Comparison {
    return this.#tables.comparison;
  }

  /** This state differs from that of a majority, so nothing of it may leave this member. */
  get isOutvoted(): boolean {
    return this.comparison.isOutvoted(this.#owner.memberId);
  }

  get confState(): ConfState {
    return this.applied.confState;
  }

  /** The user's state; null while it must not be read. */
  get readable(): State | null {
    return this.#isInstalling || this.#isClosed || this.#failure !== null ? null : this.#state;
  }

  apply({ index, term, data, local }: Command<unknown>): unknown {
    const kind = data[data.length - 1] as number;
    const view = Buffer.from(data.buffer, data.byteOffset, data.length - 1);
    // The log keeps the entry, and a user's `apply` may change its bytes.
    const request = this.typed === null ? Buffer.from(view) : view;
    this.saves.onEntry(data.length);
    try {
      if (kind === RAISE_VERSION) return this.#raiseVersion(Number(request.toString()));
      if (kind === RESHAPE) return this.#reshape(decodeValue(request), index);
      if (kind === RELEASE_PART) return this.#addReleasePart(request, index);
      if (kind !== USER_COMMAND && kind !== IDENTIFIED_COMMAND) return this.#changeTable(kind, request, index, term);
      const result = kind === USER_COMMAND ? this.#applyCommand(index, request) : this.#applyIdentified(index, request);
      return local === undefined ? result : this.#forCaller(result);
    } catch (error) {
      throw this.#failed(error);
    }
  }

  applyConfChange(change: ConfChange | null, { index, term, confState }: SnapshotMeta): void {
    if (change !== null) applyChange(change, this.#tables, confState);
    this.applied = { index, term, confState };
    this.#membersChanged(index);
    this.#announce('members');
  }

  appliedTo(index: number, term: number): void {
    this.applied = { index, term, confState: this.confState };
    this.emit('changed');
  }

  isFlushDue(): boolean {
    const hasChanged = this.changedIndex > this.durable.index;
    return !(this.#database instanceof MemoryDatabase) || this.saves.isDue(this.#database.savedBytes, hasChanged);
  }

  /** While the state cannot be saved, `durable` stays, and so the log keeps all later entries. */
  flush(done: (error: Error | null, durable: SnapshotMeta | null) => void): void {
    const keepLog = (error: unknown) => (error instanceof UnsavableError ? this.durable : Promise.reject(error));
    this.#enqueue(() => this.#commit().catch(keepLog), done);
  }

  openSnapshot(done: (error: Error | null, snapshot: StateSnapshot | null) => void): void {
    this.#enqueue(async () => {
      if (this.isOutvoted) throw outvotedError('not-applied');
      return this.#snapshots.make(await this.#commit(), (file) => this.#database.backup(file));
    }, done);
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

  #applyCommand(index: number, data: Uint8Array, header?: CommandHeader): unknown {
    this.changedIndex = index;
    this.#tables.origin = null;
    try {
      if (this.typed !== null) return this.#runTyped(this.typed, index, data, header);
      const result = this.#database.apply({ index, data, version: this.appVersion });
      if (result instanceof Promise) throw new TypeError('apply must be synchronous, but returned a promise');
      return result;
    } catch (cause) {
      if (cause instanceof MissingCommandError) throw cause;
      const text = `apply failed at index ${index}: ${cause instanceof Error ? cause.message : String(cause)}`;
      throw new ClusterError('failed', text, { cause, outcome: 'unknown' });
    }
  }

  #runTyped(typed: DefinedState, index: number, data: Uint8Array, header: CommandHeader | undefined): unknown {
    const isTransaction = this.version >= TRANSACTIONS_SINCE;
    if (!isTransaction) this.uncheckedIndex = index;
    const time = isTransaction ? this.#tables.advanceTime(header?.time) : (header?.time ?? 0);
    return typed.run(data, { index, version: this.appVersion, time, id: header?.id }, isTransaction);
  }

  #applyIdentified(index: number, request: Buffer): unknown {
    const { header, data } = decodeIdentified(request);
    return applyIdentified(this.#tables, header, index, () => this.#applyCommand(index, data, header));
  }

  /** The caller is answered after further commands, which may change the objects in its result. */
  #forCaller(result: unknown): unknown {
    if (this.isOutvoted) return rejection(outvotedError('unknown'));
    try {
      const copy = copyValue(result);
      const value = this.typed && (copy as { readonly value?: unknown } | undefined)?.value;
      // Members with other code may not have this bug.
      if (hasBug(value) && !allRunSameCode(this.members.list())) markDoubtful(value);
      return copy;
    } catch (cause) {
      return rejection(
        new ClusterError('failed', `the result cannot be copied: ${String(cause)}`, { cause, outcome: 'unknown' }),
      );
    }
  }

  #raiseVersion(version: number): void {
    if (this.#tables.paths !== null) return;
    // A member may have been added or downgraded since the leader proposed this.
    if (version > this.appVersion && version <= commonVersion(this.members.list())) this.#enterVersion(version);
  }

  #reshape(request: Reshape, index: number): void {
    const { version, shape } = request;
    const { appVersion, shapeVersion, paths } = this.#tables;
    if (paths !== null || version < appVersion || (version > appVersion && !this.#allHaveVersion(version))) return;
    if (version > appVersion) this.#enterVersion(version);
    const mayRemove = allHaveShape(this.members.list(), shape);
    this.typed?.reshape(mayRemove ? request : { ...request, removed: [] }, index, shapeVersion);
    this.#released(index);
  }

  #addReleasePart(part: Buffer, index: number): void {
    const request = addPart(this.#tables, part);
    if (request === null) return;
    const isApplied = request.kind === 'adoption' ? this.#adopt(request) : this.#migrate(request, index);
    if (!isApplied) return;
    this.#released(index);
    if (this.#owner !== NO_OWNER) checkCode(this.#owner, this.#state, this.#tables);
  }

  #adopt(request: Adoption): boolean {
    const { version, paths, initial } = request;
    const tables = this.#tables;
    // A command or a deploy may have begun since the leader proposed this.
    const fits = initial === undefined ? allRun(this.members.list(), request) : tables.ids.isEmpty;
    if (tables.paths !== null || version < tables.appVersion || !fits) return false;
    this.typed?.adopt(paths, initial);
    tables.paths = paths;
    tables.firstVersion = version;
    return true;
  }

  #migrate({ version, paths, time }: Migration, index: number): boolean {
    const tables = this.#tables;
    const from = tables.shapeVersion;
    if (tables.paths === null || version <= tables.appVersion || !this.#allHaveVersion(version)) return false;
    this.#enterVersion(version);
    if (version <= from) return true;
    this.typed?.migrate({ from, to: version }, { index, version, time: tables.advanceTime(time) });
    tables.paths = paths;
    return true;
  }

  #allHaveVersion(version: number): boolean {
    return reshapedMembers(this.members.list(), this.confState.voters).every((one) => codeVersionOf(one) >= version);
  }

  #released(index: number): void {
    this.changedIndex = index;
    // Otherwise a later deploy would replay the entry with its own `migrate`.
    this.saves.hasten();
    this.emit('replaced');
  }

  #enterVersion(version: number): void {
    this.#enqueue(
      () => this.#markVersion(version),
      (error) => error && this.emit('failure', error),
    );
    refuseOlderCode(this.#owner, { version });
    this.#tables.raiseVersion(version);
  }

  #changeTable(kind: number, bytes: Uint8Array, index: number, term: number): unknown {
    const command = BY_KIND.get(kind);
    if (command === undefined)
      throw new Error(`the log has a command of kind ${kind}, which this release does not know`);
    const request = command.codec.decode(bytes);
    if ('comparison' in request) return this.#compare(request.comparison as ComparisonStep, index);
    if ('nextPart' in request) return this.emit('next-part');
    this.#announce(command.table);
    const outcome = command.apply(request, this.#tables, { term });
    if (command.table === 'members') this.#membersChanged(index);
    // The identity check of a start asks the machines that the saved tables name.
    if (command.table !== 'ladder') this.saves.hasten();
    return outcome;
  }

  #compare(step: ComparisonStep, index: number): void {
    if (step.kind === 'report') this.comparison.report(step.index, step, this.#comparedIds);
    else {
      this.comparison.begin(index, this.confState.voters);
      this.emit('compare', index);
    }
  }

  #membersChanged(index: number): void {
    this.changedIndex = index;
    this.comparison.retain(this.#comparedIds);
  }

  /** A member whose record has no app has not started, or its stored record is from a release without digests. */
  get #comparedIds(): number[] {
    return this.members.list().flatMap(({ id, protocol }) => (protocol?.app ? id : []));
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
      await this.saves.run(() => this.#database.commit(this.#tables.encode(meta)));
      this.durable = meta;
      return meta;
    } catch (error) {
      if (!(error instanceof UnsavableError)) throw this.#failed(error);
      this.saves.isUnsavable = true;
      throw error;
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
      if (tables.appVersion > 0) await this.#markVersion(tables.appVersion);
      checkCode(this.#owner, this.#state, tables);
      this.emit('replaced');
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
    this.emit('changed');
  }

  #failed(cause: unknown): Error {
    this.#failure ??= cause instanceof Error ? cause : new Error(String(cause), { cause });
    return this.#failure;
  }
}

function outvotedError(outcome: ClusterError['outcome']): ClusterError {
  return new ClusterError('unavailable', "this member's state differs from that of a majority", { outcome });
}

/** The node resolves the caller's promise with this, which rejects it. A throw would fail the member instead. */
function rejection(error: Error): object {
  // biome-ignore lint/suspicious/noThenProperty: it is meant to be adopted by a promise
  return { then: (_resolve: unknown, reject: (error: Error) => void) => reject(error) };
}
