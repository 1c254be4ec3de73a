/**
 * The disk of one host: how long its operations take, when they fail, and what remains after the end of a process or a
 * power cut. It has every file of a member: the log, the high-water record, the identity file, the state and a staged
 * snapshot. Data that was acknowledged after a sync survives both; other data may survive in part.
 */
import type { StagedSnapshot } from '@understudy/raft-node';
import type { StoreWrite } from '@understudy/store';
import { MemoryMedium } from '@understudy/store/testing';
import type { LoadOptions } from '@understudy/wal-level';
import { HighWaterMedium } from '@understudy/wal-level/testing';
import type { Random } from '../random.js';
import { BatchHistory } from './batch-history.js';
import { damageHighWater, damageStore, type LogDamage, type StoreDamage } from './damage.js';
import { LogFiles } from './log-files.js';

export type CrashKind = 'kill' | 'power';

/** The events of a disk, for statistics. */
export const DISK_EVENTS = [
  'I/O errors',
  'full',
  'lost what was not synced',
  'lost the write under way',
  'tore the write under way',
] as const;
export type DiskEvent = (typeof DISK_EVENTS)[number];

/** Receives the events of the disk. */
export interface DiskWatcher {
  befell(what: DiskEvent): void;
  /** The number of unsynced batches of the state, reported when one is added. */
  unsynced(batches: number): void;
}

const NOBODY: DiskWatcher = { befell: () => {}, unsynced: () => {} };

/** A batch that the store has accepted and not written to the medium yet. */
export interface InFlightBatch {
  readonly medium: MemoryMedium;
  readonly writes: readonly StoreWrite[];
}

export interface StagedFile extends StagedSnapshot {
  readonly medium: MemoryMedium;
}

export interface DiskSpeed {
  /** Of a synced write, milliseconds. */
  readonly minMs: number;
  readonly maxMs: number;
}

export class Disk {
  readonly log: LogFiles;
  readonly highWater = new HighWaterMedium();
  /** The record as it was before a power cut, until it is written again. */
  private highWaterBeforeCut: Uint8Array | null = null;
  /** The file; the log has the other copy. */
  identity: LoadOptions['identityFile'] = null;
  state = new MemoryMedium();
  private stateHistory = new BatchHistory();
  staged: StagedFile | null = null;
  /** The id of the operating system's boot; changes with a power cut. */
  bootId: string;

  /** No operation finishes before this time. */
  stalledUntil = 0;
  /** The next write to the log or to the state fails in this way, once. */
  failure: { readonly code: 'io' | 'full'; readonly file: 'log' | 'state' } | null = null;
  /** A write has failed since the process began. */
  failedWrite = false;
  /** The log was damaged without its member's knowledge, and has not recovered. */
  damaged = false;
  /** The same of the state. */
  stateDamaged = false;
  /** LevelDB no longer opens the files of the state. */
  stateUnopenable = false;
  slowness = 1;
  /** In the order of the writes; at most one for each medium. */
  readonly inFlight: InFlightBatch[] = [];

  constructor(
    private readonly random: Random,
    private readonly speed: DiskSpeed,
    private readonly watcher = NOBODY,
  ) {
    this.bootId = random.hex(32);
    this.log = new LogFiles(random);
  }

  /** When an operation that begins now will end. */
  doneAt(nowMs: number): number {
    const { minMs, maxMs } = this.speed;
    const at = nowMs + this.random.between(minMs, maxMs) * this.slowness;
    return at < this.stalledUntil ? this.stalledUntil + this.random.between(0, maxMs) : at;
  }

  /** True if the acknowledgement is a second event, so that a crash can happen between the two. */
  separatesAcknowledgement(): boolean {
    return this.random.chance(0.2);
  }

  takeFailure(file: 'log' | 'state'): 'io' | 'full' | null {
    const { failure } = this;
    if (failure === null || failure.file !== file) return null;
    this.failure = null;
    this.failedWrite = true;
    this.watcher.befell(failure.code === 'io' ? 'I/O errors' : 'full');
    return failure.code;
  }

  /**
   * The process has ended, or the power has failed. Batches in flight are written completely, in part, or not at all.
   */
  crash(kind: CrashKind): void {
    const fate = this.log.crash();
    if (fate !== null) this.watcher.befell(fate);
    for (const medium of this.media()) {
      const batch = this.inFlight.find((candidate) => candidate.medium === medium);
      const lostSome = kind === 'power' && this.loseUnsynced(medium);
      if (kind === 'kill') medium.crash(medium.unsyncedBatches);
      if (batch !== undefined && !lostSome) this.finishOrLose(batch);
    }
    this.inFlight.length = 0;
    if (kind === 'power') {
      this.loseUnsyncedHighWater();
      this.bootId = this.random.hex(32);
    }
    this.failure = null;
    this.failedWrite = false;
  }

  get whole(): boolean {
    return !this.damaged && !this.stateDamaged;
  }

  /**
   * Returns false if there is nothing to damage. Only while no process uses the disk. It damages the content of the
   * disk, with the high-water record up to date. The combination of a power cut and a damage within the record's lag is
   * left out: wal-level's CONTRACT.md describes it.
   */
  damageLog(how: LogDamage): boolean {
    this.highWater.content = this.highWaterBeforeCut ?? this.highWater.content;
    this.highWaterWritten();
    this.highWater.sync();
    const done =
      how === 'high-water'
        ? damageHighWater(this.highWater, this.random)
        : how === 'identity'
          ? this.damageIdentity()
          : this.log.damage(how);
    this.damaged ||= done;
    return done;
  }

  /** Like `damageLog`. */
  damageState(how: StoreDamage): boolean {
    const left = damageStore({ medium: this.state, history: this.stateHistory }, how, this.random);
    if (left === null) return false;
    if (left === 'unopenable') this.stateUnopenable = true;
    else this.state = left;
    this.stateDamaged = true;
    return true;
  }

  highWaterWritten(): void {
    this.highWaterBeforeCut = null;
  }

  /** A store has been opened on this medium. */
  opened(medium: MemoryMedium): void {
    this.historyOf(medium)?.settle();
  }

  /** A batch was written to a medium. */
  written(medium: MemoryMedium, writes: readonly StoreWrite[], synced: boolean): void {
    const history = this.historyOf(medium);
    history?.add(writes, synced);
    if (this.random.chance(LOG_CHANGES)) {
      medium.changeLog();
      history?.changeLog();
    }
    if (medium !== this.state) return;
    const { unsynced } = this.stateHistory;
    if (unsynced > 0 && !synced) this.watcher.unsynced(unsynced);
  }

  /** The state is deleted, and will be built again. */
  resetState(): void {
    this.replaceState(new MemoryMedium());
  }

  replaceState(medium: MemoryMedium): void {
    this.state = medium;
    this.stateHistory = new BatchHistory(medium.clone());
    this.stateUnopenable = false;
  }

  /** The file, and sometimes the record in the log too: then the owner of the directory is unknown. */
  private damageIdentity(): boolean {
    if (this.identity === null) return false;
    this.identity = this.random.chance(0.5) ? null : { ok: false, reason: 'checksum' };
    if (this.random.chance(BOTH_IDENTITIES)) this.log.damageIdentities();
    return true;
  }

  private historyOf(medium: MemoryMedium): BatchHistory | null {
    return medium === this.state ? this.stateHistory : null;
  }

  private *media(): Iterable<MemoryMedium> {
    yield this.state;
    if (this.staged !== null && this.staged.medium !== this.state) yield this.staged.medium;
  }

  /**
   * The power has failed: some of the unsynced batches are on the disk, mostly the oldest. Returns true if something is
   * lost.
   */
  private loseUnsynced(medium: MemoryMedium): boolean {
    const { unsyncedBatches } = medium;
    const kept = this.random.integer(0, unsyncedBatches);
    medium.crash(kept);
    if (kept < unsyncedBatches) this.watcher.befell('lost what was not synced');
    return kept < unsyncedBatches;
  }

  /** Its two files are written separately. */
  private loseUnsyncedHighWater(): void {
    const written = this.highWater.content;
    this.highWaterBeforeCut ??= written;
    this.highWater.crash();
    const { content } = this.highWater;
    if (written === null || content === null) return;
    const half = content.length / 2;
    for (const from of [0, half]) {
      if (this.random.chance(0.3)) content.set(written.subarray(from, from + half), from);
    }
    this.highWater.sync();
  }

  private finishOrLose({ medium, writes }: InFlightBatch): void {
    if (this.random.chance(0.4)) {
      this.watcher.befell('lost the write under way');
      return;
    }
    medium.apply(writes, true);
    this.written(medium, writes, true);
  }
}

/** How often LevelDB's buffer is full after a batch: much more often than on a real disk. */
const LOG_CHANGES = 0.02;
const BOTH_IDENTITIES = 0.3;
