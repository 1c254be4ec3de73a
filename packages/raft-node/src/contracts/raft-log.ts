/**
 * The durable log that raft-node drives. Reads are answered from memory; writes are group commits, done in order.
 * Callbacks rather than promises, so that the same code runs on the simulator's virtual time.
 */
import type { Entry, HardState, LogReadFailure, SnapshotMeta } from '@understudy/raft-core';

/** One Raft write: durable as a whole or not at all. */
export interface LogWrite {
  readonly hardState: HardState | null;
  /** Contiguous. If the first one is at or below the last index, they replace the log from there on. */
  readonly entries: readonly Entry[];
  /**
   * If set, every entry is dropped and the log begins after this snapshot; this ends the install that `beginInstall`
   * announced.
   */
  readonly snapshot: SnapshotMeta | null;
  /** False if only the commit index moved: such a write may be synced together with the next one. */
  readonly mustSync: boolean;
}

/** Announced before a snapshot replaces the state, so that a start can finish or undo it. */
export interface InstallIntent extends SnapshotMeta {
  /** Hash of the snapshot's bytes, hex. */
  readonly hash: string;
}

/**
 * Entries that this member may have acknowledged are lost or damaged. What survived is a valid log: the entries from
 * `firstIndex()` to `lastIndex()` are complete, and `hardState.commit` is not beyond them. The log is empty (from 1) if
 * nothing can be trusted.
 */
export interface LogRecovery {
  /** A text for operators: the kind of damage, the record and the extent. */
  readonly reason: string;
  /** The highest index that this member may have acknowledged; at least `lastIndex()` as it was opened. */
  readonly highWaterIndex: number;
  /**
   * The member's term when the log was damaged: it has acknowledged nothing of a later term. Meaningless if the vote is
   * not proven.
   */
  readonly highWaterTerm: number;
  /**
   * True if `hardState` holds the highest term in which this member ever answered, and its vote in that term. If that
   * cannot be proven, the member never votes or counts for a commit under this id again.
   */
  readonly voteProven: boolean;
}

/** The durable log of a member, as raft-node uses it. */
export interface RaftLog {
  readonly hardState: HardState;
  /**
   * Set if an open found damage; it is durable before that open returns. Every later open sets it again until
   * `endRecovery` is called. If a later open finds more damage, the higher index and term and the weaker proof are
   * kept. Null on a healthy log.
   */
  readonly recovering: LogRecovery | null;
  /** Set at open when a crash interrupted a snapshot install. */
  readonly pendingInstall: InstallIntent | null;
  /**
   * The entries that the log was opened with, as runs in their order, each with the bytes of its payloads. Without this,
   * they do not count for `maxLogBytes`.
   */
  readonly sizesAtOpen?: readonly { readonly lastIndex: number; readonly bytes: number }[];
  firstIndex(): number;
  lastIndex(): number;
  term(index: number): number | 'compacted' | 'unavailable';
  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | LogReadFailure;
  /**
   * Brings [lo, hi) (up to `maxBytes`) from disk into memory, so that the next `entries` call finds it. After an error,
   * the log is compacted through `lo` if that entry is applied; otherwise the member stops.
   */
  fetch(lo: number, hi: number, maxBytes: number, done: (error: Error | null) => void): void;
  /** A hint that no member needs the entries up to `index` now, so that they need not be kept in memory. */
  evictThrough?(index: number): void;
  /**
   * Queues one write. Writes become durable in order; everything queued while a sync runs goes into the next batch.
   * After an error the outcome is unknown and the log accepts nothing more: the process must stop.
   */
  append(write: LogWrite, done: (error: Error | null) => void): void;
  /** Durable intent to install a snapshot. */
  beginInstall(intent: InstallIntent, done: (error: Error | null) => void): void;
  /** Deletes an intent whose snapshot was never installed. */
  abandonInstall(done: (error: Error | null) => void): void;
  /**
   * Records durably that everything lost was refetched: `recovering` is null once `done` is called. Keeps its place in
   * the order of writes. Never called if the vote is not proven.
   */
  endRecovery(done: (error: Error | null) => void): void;
  /** Drops entries up to and including `index`, in bounded steps in the background. index <= last index. */
  compact(index: number, done: (error: Error | null) => void): void;
  close(done: (error: Error | null) => void): void;
}
