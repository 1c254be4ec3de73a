/**
 * Decides when the state is flushed and the log compacted. Flushes are rare and in the background, and members do them
 * at different times. The log is compacted only up to the durable index of the state machine. Some entries before it
 * are kept for peers that were down for a short time, and more for a peer that catches up by a snapshot, within a
 * limit. Of the room that its volume has for it, the log takes a quarter, and half for such a peer.
 */
import type { RaftLog } from '../contracts/raft-log.js';
import type { StateMachine } from '../contracts/state-machine.js';
import { LogSizes } from './log-sizes.js';

export interface CompactionLimits {
  readonly flushEntries: number;
  readonly flushBytes: number;
  readonly flushTicks: number;
  readonly snapshotEntries: number;
  readonly keepEntries: number;
  readonly maxLogBytes: number;
  readonly maxHeldBytes: number;
  /**
   * The part of the interval before its first flush that this member skips; in [0, 1). Without it, members that apply
   * the same entries would flush at the same moments, and a commit would wait for all their disks at once.
   */
  readonly flushPhase: number;
}

export interface CompactionDeps {
  readonly log: RaftLog;
  readonly stateMachine: Pick<StateMachine, 'durable' | 'flush' | 'isFlushDue'>;
  /** Peers still need the entries after this index; Infinity when none does. */
  readonly heldFrom: () => number;
  /** The size of the state. Keeping that much of the log costs no more than sending the state once more. */
  readonly snapshotBytes: () => number;
  /** On the volume of the log. */
  readonly freeBytes: () => number;
  /** A flush or a compaction failed, so the content of the disk is unknown. */
  readonly fail: (error: Error) => void;
}

/** With less of a log, peers would need a snapshot after every delay, and that takes more room. */
const MIN_ROOM_BYTES = 16 * 1024 * 1024;

type Done = (error: Error | null) => void;

export class LogCompaction {
  // Entries applied since the last flush began.
  #entries = 0;
  #bytes = 0;
  // Ticks since the first of those.
  #ticks = 0;
  // It has a mark at the index of each flush.
  readonly #sizes: LogSizes;
  // The part of the limits that applies until the next flush; in (0, 1].
  #share: number;
  #flushing = false;
  #compacting = false;
  // Callbacks that the next flush must call, since it begins after their request.
  #waiting: Done[] = [];
  // Set while a snapshot is installed: no flush begins.
  #suspended = false;
  #whenSuspended: (() => void) | null = null;

  constructor(
    private readonly deps: CompactionDeps,
    private readonly limits: CompactionLimits,
  ) {
    this.#share = 1 - limits.flushPhase;
    this.#sizes = new LogSizes(deps.log, deps.stateMachine.durable.index);
  }

  onApplied(entries: number, bytes: number): void {
    this.#entries += entries;
    this.#bytes += bytes;
    this.#sizes.add(entries, bytes);
    const { flushBytes, flushEntries } = this.limits;
    if (this.#entries >= flushEntries * this.#share || this.#bytes >= flushBytes * this.#share) this.#startIfDue();
  }

  /** See `LogSizes.bytesAfter`. */
  bytesAfter(index: number, applied: number): number {
    return this.#sizes.bytesAfter(index, applied);
  }

  tick(): void {
    if (this.#entries === 0) return;
    if (++this.#ticks >= this.limits.flushTicks * this.#share) this.#startIfDue();
  }

  /** Calls back once everything applied before the call is durable. */
  flush(done: Done): void {
    this.#waiting.push(done);
    this.#start();
  }

  /** Compacts now, keeping `keepEntries` behind the durable state. */
  compact(keepEntries: number, done: Done): void {
    this.#compactTo(Math.min(this.deps.stateMachine.durable.index - keepEntries, this.deps.heldFrom()), done);
  }

  /** Compacts through `index`, even if peers need it. False unless the durable state contains it, at least after a flush. */
  discard(index: number, done: (isDiscarded: boolean) => void): void {
    const isDurable = (): boolean => index <= this.deps.stateMachine.durable.index;
    const compact = (): void => this.#compactTo(index, (error) => done(error === null));
    if (isDurable()) compact();
    else this.flush((error) => (error === null && isDurable() ? compact() : done(false)));
  }

  /** Calls back once no flush runs; none begins until `resume`. */
  suspend(callback: () => void): void {
    this.#suspended = true;
    if (this.#flushing) this.#whenSuspended = callback;
    else callback();
  }

  /** A snapshot has durably replaced the state: earlier entries need no flush. */
  resume(): void {
    this.#suspended = false;
    this.#resetCounters();
    if (this.#waiting.length > 0) this.#start();
  }

  /** Called when the member stops: a flush that has not begun is skipped. */
  endAll(error: Error): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const done of waiting) done(error);
  }

  #startIfDue(): void {
    if (this.deps.stateMachine.isFlushDue?.() ?? true) this.#start();
  }

  #start(): void {
    // One flush at a time; a request meanwhile starts another afterwards.
    if (this.#flushing || this.#suspended) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#resetCounters();
    this.#flushing = true;
    const { totalBytes } = this.#sizes;
    this.deps.stateMachine.flush((error) => {
      this.#flushing = false;
      if (error !== null) this.deps.fail(error);
      else this.#sizes.mark(this.deps.stateMachine.durable.index, totalBytes);
      for (const done of waiting) done(error);
      if (error === null) this.#afterFlush();
    });
  }

  #afterFlush(): void {
    const suspended = this.#whenSuspended;
    this.#whenSuspended = null;
    if (suspended !== null) suspended();
    else if (this.#waiting.length > 0) this.#start();
    this.#compactIfLong();
  }

  #compactIfLong(): void {
    const { maxHeldBytes, maxLogBytes, snapshotEntries, keepEntries } = this.limits;
    const { freeBytes, heldFrom, snapshotBytes } = this.deps;
    const logBytes = this.#sizes.logBytes();
    const roomBytes = Math.max(logBytes + freeBytes(), MIN_ROOM_BYTES);
    const maxBytes = Math.min(maxLogBytes, roomBytes / 4);
    let index = this.deps.stateMachine.durable.index - keepEntries;
    if (logBytes > maxBytes) index = Math.max(index, this.#sizes.indexBehind(maxBytes / 2));
    else if (index - this.deps.log.firstIndex() + 1 < snapshotEntries) return;
    const mayHold = logBytes < Math.min(Math.max(maxHeldBytes, snapshotBytes()), roomBytes / 2);
    const held = mayHold ? heldFrom() : Number.POSITIVE_INFINITY;
    this.#compactTo(Math.min(index, held), () => {});
  }

  #compactTo(index: number, done: Done): void {
    const to = Math.min(index, this.deps.log.lastIndex());
    if (this.#compacting || to < this.deps.log.firstIndex()) {
      done(null);
      return;
    }
    this.#compacting = true;
    this.deps.log.compact(to, (error) => {
      this.#compacting = false;
      if (error !== null) this.deps.fail(error);
      done(error);
    });
  }

  #resetCounters(): void {
    this.#entries = 0;
    this.#bytes = 0;
    this.#ticks = 0;
    this.#share = 1;
  }
}
