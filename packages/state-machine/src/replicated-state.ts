/**
 * The server's state machine, which raft-node applies entries to: keys, leases and members, and their database. Entries
 * are applied in memory, synchronously, by `commands/apply.ts`. A flush writes the changes and the applied index in one
 * synced batch. One flush or install runs at a time.
 */
import { EventEmitter } from 'node:events';
import { applyChange, type MemberTable, refuseChange, type StandbyTable } from '@understudy/cluster/internal/tables';
import { isDamagedRecord, LongChange, type Mvcc, type MvccOptions, type UnreadCheck } from '@understudy/mvcc';
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';
import {
  type Command,
  LongApply,
  type StagedSnapshot,
  type StateMachine,
  type StateSnapshot,
} from '@understudy/raft-node';
import type { StoreError } from '@understudy/store';
import { type ApplyResult, applyCommand } from './commands/apply.js';
import { ApplyCounts } from './commands/apply-counts.js';
import type { Observers } from './commands/command.js';
import { applyAfter } from './database/apply-after.js';
import { CompactionGate } from './database/compaction-gate.js';
import { DiskUsage } from './database/disk-usage.js';
import { IndexFolder } from './database/index-folder.js';
import { IndexMaintenance } from './database/index-maintenance.js';
import { openOrReset, openStaged } from './database/open-or-reset.js';
import { type ReceivedSnapshot, receiveSnapshot } from './database/received-snapshot.js';
import { openStateDatabase, type StateDatabase, type StateEvents } from './database/state-database.js';
import type { StateDirectory } from './database/state-directory.js';
import { flushDatabase } from './database/state-flush.js';
import { exportOf, type StateExport, snapshotOf } from './database/state-views.js';
import { StepGate } from './database/step-gate.js';
import type { AwaitRepair } from './database/verified-view.js';
import type { IntegrityHost } from './integrity/context.js';
import type { Integrity } from './integrity/contracts.js';
import { type SelfRepairOptions, StateIntegrity } from './integrity/state-integrity.js';
import { waitingApply } from './integrity/waiting-apply.js';
import type { Deletion } from './records/deletion-record.js';
import { impliedVersion } from './records/implied-version.js';
import type { TokenGrant } from './records/token-grant.js';
import { corruptionError, type Finding, findingOf } from './store/finding.js';
import { closeStore, emptyStoreLog, nextTurn, reclaimSpace } from './store/store-calls.js';
import type { LadderTable } from './tables/ladder-table.js';

interface ReplicatedStateEvents {
  /** The table of members, or the roles, may have changed. Emitted after the turn that applied the change. */
  members: [];
  /** Policy, drains or silences may have changed. Emitted after the turn that applied the change. */
  ladder: [];
  /** The register of standbys may have changed. Emitted after the turn that applied the change. */
  standbys: [];
  /** A user has authenticated. Emitted in the turn that applies the grant. */
  token: [TokenGrant];
  /** A request has deleted ten keys or more. Emitted in the turn that completes it. */
  deletion: [Deletion];
  /** A snapshot from a peer has replaced the state. */
  installed: [];
  /** `isOutvoted` has become true. */
  outvoted: [];
  /**
   * The background check of a large state has found that it is damaged on disk: open it again. Until then, reads of
   * damaged records fail, and all others are right. Never emitted with `selfRepair`.
   */
  damage: [string];
  /** The state on disk cannot be read: this member must stop. */
  failure: [Error];
}

export interface ReplicatedStateDeps {
  readonly directory: StateDirectory;
  readonly mvccOptions: MvccOptions;
  /** Called after each flush with its duration. */
  readonly onFlush?: (durationMs: number) => void;
  /**
   * Called if the state on disk is damaged. If it returns, the state is set aside and begins empty, at index 0. If it
   * throws, the files stay, and `open` rejects with that error. Without this callback, `open` rejects with
   * StateDamageError.
   */
  readonly onDamage?: (damage: string) => void;
  /**
   * From so many versions or 64 MiB on, the key index is saved, and the next opening with this option does not read the records
   * that it has: they are checked in the background, and the event `damage` must be handled. Default: all are read.
   */
  readonly indexedRecords?: number;
  /**
   * Repairs corruption while the state is open: see `integrity`. Without it, corruption is only detected, and an entry
   * that needs a corrupt record throws.
   */
  readonly selfRepair?: SelfRepairOptions;
  /** While more bytes of records than this wait for a flush, entries wait too. Default: no limit. */
  readonly maxUnflushedBytes?: number | undefined;
}

const DEFRAGMENT_PIECES = 16;

export class ReplicatedState extends EventEmitter<ReplicatedStateEvents> implements StateMachine<ApplyResult, object> {
  readonly counts = new ApplyCounts();
  /** The size of the files of the current database. */
  readonly diskUsage = new DiskUsage(() => this.#deps.directory);
  readonly #deps: ReplicatedStateDeps;
  #database: StateDatabase;
  #durable: SnapshotMeta;
  /** durable.index <= applied.index */
  #applied: SnapshotMeta;
  /** Flushes and installs run one at a time, in the order of the calls. */
  #flushes: Promise<void> = Promise.resolve();
  /** The outcome of that flush is unknown, so each later one fails with the same cause. */
  #flushFailure: Error | null = null;
  readonly #observers: Observers = {
    counts: this.counts,
    listener: {
      changed: (table) => (table === 'members' ? this.#announceMembers() : queueMicrotask(() => this.emit(table))),
      granted: (token) => this.emit('token', token),
      deleted: (deletion) => this.emit('deletion', deletion),
    },
  };
  /** The staged snapshot, still open after its check, so that the install need not read it again. */
  #received: ReceivedSnapshot | null;
  readonly #events: StateEvents;
  readonly #integrity: StateIntegrity;
  /** What the event `damage` has reported, which may be before there is a listener; else null. */
  damage: string | null = null;
  readonly #stepGate = new StepGate();
  readonly #collectionGate = new CompactionGate();
  /** Defragmentations run one at a time, since each counts on the free space. Never rejects. */
  #defragmented: Promise<void> = Promise.resolve();
  /** Null without `indexedRecords`. */
  #index: IndexMaintenance | null;
  #stepping = false;
  /** A flush that only compaction needs is running. */
  #flushingDeletions = false;
  #closed = false;
  #announcing = false;
  #isOutvoted = false;

  static async open(deps: ReplicatedStateDeps): Promise<ReplicatedState> {
    // `onWork` may be called before there is a state; the work is then scheduled below.
    let state: ReplicatedState | null = null;
    const events: StateEvents = {
      onWork: () => {
        if (state !== null) state.#schedule();
      },
      onFailure: (error) => {
        if (state !== null) state.#failed(error);
      },
      onDamagedRecord: () => {
        if (state !== null) state.#invalidateIndex();
      },
      onCorruption:
        deps.selfRepair &&
        ((damage) => {
          if (state !== null) state.#found(findingOf(damage));
        }),
    };
    const database = await openOrReset(deps, events);
    const staged = await openStaged(deps, events).catch(async (error) => {
      await closeStore(database.store);
      throw error;
    });
    state = new ReplicatedState(deps, events, database, staged);
    await state.#verifyFromNow('opened');
    await state.#index?.start();
    state.#schedule();
    return state;
  }

  private constructor(
    deps: ReplicatedStateDeps,
    events: StateEvents,
    database: StateDatabase,
    staged: ReceivedSnapshot | null,
  ) {
    super();
    this.#deps = deps;
    this.#database = database;
    this.#received = staged;
    this.#durable = database.durable;
    this.#applied = database.durable;
    this.#events = events;
    this.#index = this.#keepIndex(database.mvcc.unread);
    this.#integrity = new StateIntegrity(this.#integrityHost(), () => this.#database, deps.selfRepair);
  }

  get integrity(): Integrity {
    return this.#integrity;
  }

  get mvcc(): Mvcc {
    return this.#database.mvcc;
  }

  get members(): MemberTable {
    return this.#database.members;
  }

  get ladder(): LadderTable {
    return this.#database.ladder;
  }

  get standbys(): StandbyTable {
    return this.#database.standbys;
  }

  /** The version of the cluster, which says what members may propose, send and store. */
  get version(): number {
    // A stored checkpoint is of version 2, and a renewal must be able to clear it.
    return this.ladder.version || (this.mvcc.lessor.hadCheckpoint ? 2 : impliedVersion(this.members.list()));
  }

  get durable(): SnapshotMeta {
    return this.#durable;
  }

  /** Index, term and configuration of the last applied entry. */
  get applied(): SnapshotMeta {
    return this.#applied;
  }

  /** The last applied index, with the revisions that it has led to. Null between two steps of a long change. */
  get position(): { index: number; revision: number; compactRevision: number } | null {
    if (this.#stepGate.isChanging) return null;
    return { index: this.#applied.index, revision: this.mvcc.revision, compactRevision: this.mvcc.compactedRevision };
  }

  /** The host has found that a majority has other keys. The state applies entries, but gives no snapshot or export. */
  get isOutvoted(): boolean {
    return this.#isOutvoted;
  }

  setOutvoted(isOutvoted: boolean): void {
    const begins = isOutvoted && !this.#isOutvoted;
    this.#isOutvoted = isOutvoted;
    if (begins) this.emit('outvoted');
  }

  /** The configuration as of the last applied entry. */
  get confState(): ConfState {
    return this.#applied.confState;
  }

  /** A change of very many keys is applied in steps, and so is one that waits for a flush, or for the repair of a record. */
  apply(command: Command<object>): ApplyResult | LongApply<ApplyResult> {
    const { maxUnflushedBytes = Number.POSITIVE_INFINITY } = this.#deps;
    if (this.mvcc.unflushedBytes <= maxUnflushedBytes) return this.#applyNow(command);
    const kept = { ...command, data: Buffer.from(command.data) };
    return applyAfter(this.#flushUnasked(), () => this.#applyNow(kept));
  }

  #applyNow(command: Command<object>): ApplyResult | LongApply<ApplyResult> {
    if (this.#deps.selfRepair === undefined) return this.#beginApply(command);
    try {
      const begun = this.#beginApply(command);
      return begun instanceof LongApply ? waitingApply(() => begun, this.#integrity.findings) : begun;
    } catch (error) {
      if (!isDamagedRecord(error)) throw error;
      const kept = { ...command, data: Buffer.from(command.data) };
      return waitingApply(() => this.#beginApply(kept), this.#integrity.findings);
    }
  }

  /** Calls `read` when no change is between two of its steps. For reads that are not at a revision. */
  whenWhole<T>(read: (mvcc: Mvcc) => T): Promise<T> {
    return this.#stepGate.look(() => read(this.#database.mvcc));
  }

  /** For raft-node's `validateConfChange`. */
  refuseConfChange(change: ConfChange): string | null {
    return refuseChange(change, this.#database);
  }

  applyConfChange(change: ConfChange | null, at: { index: number; term: number; confState: ConfState }): void {
    if (change !== null) applyChange(change, this.#database, at.confState);
    this.#applied = { index: at.index, term: at.term, confState: at.confState };
    this.#announceMembers();
  }

  appliedTo(index: number, term: number): void {
    this.#applied = { index, term, confState: this.#applied.confState };
    this.#database.mvcc.endApply();
  }

  /** During a repair it may reach no later point than before. The log then keeps the entries since. */
  flush(done: (error: Error | null, durable: SnapshotMeta | null) => void): void {
    this.#flushes = this.#flushes
      .then(() => this.#flushNow())
      .then(
        () => done(null, this.#durable),
        (error: Error) => (isDamagedRecord(error) ? done(null, this.#durable) : done(error, null)),
      );
  }

  openSnapshot(done: (error: Error | null, snapshot: StateSnapshot | null) => void): void {
    this.#openView(snapshotOf).then(
      (snapshot) => done(null, snapshot),
      (error: Error) => done(error, null),
    );
  }

  /**
   * The records of the key-value state at one moment, for a snapshot file. Close it: it holds disk space. It rejects, or
   * its batches do, if the records on disk are corrupt and not repaired in time.
   */
  async openExport(): Promise<StateExport> {
    if (this.#deps.selfRepair === undefined) await this.#index?.checked();
    return this.#openView(exportOf);
  }

  /** Frees disk space, a part of the state at a time. Waits for earlier compactions, as far as readers allow them. */
  defragment(): Promise<void> {
    const done = this.#defragmented.then(() => this.#defragment());
    this.#defragmented = done.catch(() => undefined);
    return done;
  }

  async #defragment(): Promise<void> {
    // The check after a start keeps all files of that moment on disk. What it finds is reported, and is not moved.
    await this.#index?.checked().catch(() => undefined);
    const { compactedRevision } = this.mvcc;
    const reachable = (): number => Math.min(compactedRevision, this.mvcc.pinnedRevision);
    while (!this.#closed && this.mvcc.physicallyCompactedRevision < reachable()) await this.whenWhole(nextTurn);
    await new Promise<void>((resolve, reject) => {
      this.flush((error) => {
        if (error === null) return resolve();
        // The outcome is unknown, whoever has asked for the flush.
        this.#failed(error);
        reject(error);
      });
    });
    const { store, mvcc } = this.#database;
    await store.collector.collectAll();
    for (const range of mvcc.recordRanges(DEFRAGMENT_PIECES)) await reclaimSpace(store, range);
    this.diskUsage.changed();
  }

  async stageSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot> {
    const { directory } = this.#deps;
    const target = directory.newDirectory();
    try {
      const received = await receiveSnapshot(
        directory.disk,
        target,
        meta,
        chunks,
        this.#deps.mvccOptions,
        this.#events,
      );
      await this.#closeReceived();
      this.#received = received;
      const staged: StagedSnapshot = { meta, hash: received.hash };
      await directory.markStaged(target, staged);
      if (this.#closed) await this.#closeReceived();
      return staged;
    } catch (error) {
      await this.#closeReceived();
      await directory.remove(target);
      throw error;
    }
  }

  stagedSnapshot(): StagedSnapshot | null {
    return this.#deps.directory.staged;
  }

  installSnapshot(staged: StagedSnapshot, done: (error: Error | null) => void): void {
    this.#flushes = this.#flushes
      .then(() => this.#install(staged))
      .then(
        () => done(null),
        (error: Error) => done(error),
      );
  }

  discardStaged(): void {
    this.#flushes = this.#flushes.then(async () => {
      await this.#closeReceived();
      await this.#deps.directory.forgetStaged();
    });
  }

  /** To be called before `close`, so that the next start of a large state has little to replay. Never rejects. */
  async saveIndex(): Promise<void> {
    await new Promise((resolve) => this.flush(resolve));
    await this.#index?.catchUp().catch(() => undefined);
    if (this.#index?.isSaved) await emptyStoreLog(this.#database.store).catch(() => undefined);
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#stepGate.close();
    this.#integrity.stop();
    await this.#flushes;
    // An install may have started it again.
    this.#integrity.stop();
    await this.#integrity.saveProgress();
    await this.#index?.end();
    await this.#closeReceived();
    // A cleaner of `*.log` files may have deleted LevelDB's log, whose records are then in memory only.
    if (this.#deps.selfRepair !== undefined) await emptyStoreLog(this.#database.store).catch(() => undefined);
    await closeStore(this.#database.store);
  }

  #beginApply(command: Command<object>): ApplyResult | LongApply<ApplyResult> {
    const begun = applyCommand(command, this.#database, this.#observers);
    return begun instanceof LongChange ? this.#stepGate.during(begun) : begun;
  }

  async #openView<View>(open: (database: StateDatabase, meta: SnapshotMeta, repaired: AwaitRepair) => View) {
    const repaired: AwaitRepair = (key) => this.#integrity.repaired(key);
    if (this.#integrity.findings.corruption !== null) await this.#integrity.repaired();
    return this.#exclusively(async () => {
      const meta = await this.#flushNow();
      if (this.#isOutvoted) throw corruptionError('the keys of this member differ from those of a majority');
      return open(this.#database, meta, repaired);
    });
  }

  /** Runs `work` while no flush or install runs. */
  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#flushes.then(work);
    const over = (): void => undefined;
    this.#flushes = result.then(over, over);
    return result;
  }

  #integrityHost(): IntegrityHost {
    return {
      directory: this.#deps.directory,
      hasState: () => this.#applied.index > 0,
      exclusively: (work) => this.#exclusively(work),
      flush: () => this.#flushNow(),
      rebuilding: async () => {
        await this.#index?.end();
        this.#index = null;
      },
      rebuilt: async (durable) => {
        this.#durable = durable;
        this.#index = this.#keepIndex(null);
        await this.#index?.start();
      },
      saveIndex: () => this.#index?.saveSoon(),
      fail: (error) => this.#failed(error),
    };
  }

  #verifyFromNow(origin: 'opened' | 'received'): Promise<void> {
    const { store } = this.#database;
    store.verifyReads((finding) => {
      if (store === this.#database.store) this.#found(finding);
    });
    return this.#integrity.start(origin);
  }

  async #closeReceived(): Promise<void> {
    const received = this.#received;
    this.#received = null;
    if (received !== null) await closeStore(received.database.store);
  }

  /** After the turn: listeners move streams and propose, and the messages of this turn must be sent first. */
  #announceMembers(): void {
    if (this.#announcing) return;
    this.#announcing = true;
    queueMicrotask(() => {
      this.#announcing = false;
      this.emit('members');
    });
  }

  async #flushNow(): Promise<SnapshotMeta> {
    if (this.#flushFailure !== null) throw this.#flushFailure;
    // Before the flush: what compaction removes meanwhile is still in the store afterwards.
    const usedBytes = this.#collectionGate.tryPass(this.mvcc) ? this.mvcc.stats().bytes : null;
    const flushing = this.#stepGate.look(() =>
      flushDatabase(this.#database, this.#applied, () => this.#integrity.replaceStore()),
    );
    const { durable, dropList, tookMs } = await flushing.catch((error: Error) => {
      // A flush that a half-applied entry has kept from starting can be tried again.
      if (!isDamagedRecord(error)) this.#flushFailure = error;
      throw error;
    });
    this.#deps.onFlush?.(tookMs);
    this.diskUsage.changed();
    if (this.#integrity.rebuildTarget !== null) return durable;
    this.#durable = durable;
    this.#index?.flushed(dropList);
    if (usedBytes !== null) this.#collectValues(usedBytes);
    return durable;
  }

  /** If free space is short or the store is corrupt, a later flush tries again. */
  #collectValues(usedBytes: number): void {
    const { store } = this.#database;
    store.collector.collectIfDue(usedBytes).catch((error: StoreError) => {
      // A snapshot may have replaced the state meanwhile.
      if (error.code !== 'full' && !isDamagedRecord(error) && store === this.#database.store) this.#failed(error);
    });
  }

  /** Replaces the state with the staged database, by one rename. */
  async #install(staged: StagedSnapshot): Promise<void> {
    const { directory } = this.#deps;
    const database = await this.#openStaged(staged);
    const replaced = [directory.current, this.#integrity.rebuildTarget].filter((path) => path !== null);
    this.#integrity.stop();
    await directory.switchTo(staged);
    const old = this.#database;
    this.#database = database;
    this.#durable = database.durable;
    this.#applied = database.durable;
    old.mvcc.moveWatchesTo(database.mvcc);
    await this.#verifyFromNow('received');
    await this.#index?.end();
    this.#index = this.#keepIndex(null);
    await this.#index?.start();
    await closeStore(old.store);
    await directory.forgetStaged();
    // Precondition: CURRENT names a database whose records and sums were all verified.
    for (const path of replaced) await directory.remove(path);
    await directory.discardDamaged();
    this.#schedule();
    this.emit('installed');
    this.emit('ladder');
    this.emit('standbys');
    this.#announceMembers();
  }

  /** The database that this process received and checked; after a restart, it is opened and checked again. */
  async #openStaged(staged: StagedSnapshot): Promise<StateDatabase> {
    const { directory, mvccOptions } = this.#deps;
    const path = directory.directoryOf(staged);
    const received = this.#received;
    if (received?.hash !== staged.hash) return openStateDatabase(path, mvccOptions, this.#events, directory.disk);
    this.#received = null;
    return received.database;
  }

  /** Background work that is under way when the store closes fails by that, which is no fault. */
  #failed(error: Error): void {
    if (!this.#closed) this.emit('failure', error);
  }

  #found(finding: Finding): void {
    this.#invalidateIndex();
    this.#integrity.report(finding);
  }

  /** Without repairs, the next start must read every record. With them, the index is what verifies a peer's copy. */
  #invalidateIndex(): void {
    if (this.#deps.selfRepair === undefined) this.#index?.invalidate();
  }

  #foundAfterOpening(finding: Finding): void {
    this.#found(finding);
    if (this.#deps.selfRepair !== undefined) return;
    this.damage = finding.detail;
    this.emit('damage', finding.detail);
  }

  #keepIndex(unread: UnreadCheck | null): IndexMaintenance | null {
    const { directory, indexedRecords } = this.#deps;
    if (indexedRecords === undefined) return null;
    const folder = new IndexFolder(directory.disk, directory.current);
    return new IndexMaintenance(
      this.mvcc,
      folder,
      unread,
      (finding) => this.#foundAfterOpening(finding),
      indexedRecords,
      // After a kill, LevelDB would replay its whole log before the index can be loaded.
      () => emptyStoreLog(this.#database.store).catch(() => undefined),
    );
  }

  /** Does the background work of the key-value state, one bounded step a turn. */
  #schedule(): void {
    if (this.#stepping || this.#closed) return;
    this.#stepping = true;
    setImmediate(() => {
      this.#stepping = false;
      if (this.#closed) return;
      const { mvcc } = this.#database;
      if (mvcc.step()) this.#schedule();
      this.counts.stepped(mvcc.stats().compacting);
      this.#flushDeletions();
    });
  }

  /** Compaction needs a flush to go on, and without new entries nothing else would start one. */
  #flushDeletions(): void {
    if (this.#flushingDeletions || this.#closed || !this.#database.mvcc.awaitsFlush) return;
    this.#flushingDeletions = true;
    void this.#flushUnasked().then((isFlushed) => {
      this.#flushingDeletions = false;
      if (isFlushed) this.#flushDeletions();
    });
  }

  /** A flush that the state needs itself. Resolves with false if it has failed. */
  async #flushUnasked(): Promise<boolean> {
    try {
      await this.#exclusively(() => this.#flushNow());
      return true;
    } catch (error) {
      // An entry that waits for a repair is followed by a flush.
      if (!isDamagedRecord(error)) this.#failed(error as Error);
      return false;
    }
  }
}
