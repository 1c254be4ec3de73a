/**
 * The state that an embedder replicates. Applying is synchronous and deterministic: the same commands in the same order
 * give the same state on every member. The state machine stores its state itself, later than the log; `durable` is the
 * last index that it has stored.
 */
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';

/** A command to be applied. */
export interface Command<Local> {
  readonly index: number;
  readonly term: number;
  /** The bytes that were proposed: a copy that `apply` may keep and change, unless `applyKeepsData` is false. */
  readonly data: Uint8Array;
  /**
   * The proposer's own data, on the member that proposed the command, so that nothing is decoded twice; elsewhere
   * undefined.
   */
  readonly local: Local | undefined;
  /** False if nobody gets the result: on other members, at a replay, and after the proposal has timed out. */
  readonly isAwaited?: boolean;
}

/**
 * A command that takes too long for one turn. It is applied in steps, one a turn, so that heartbeats continue. Nothing
 * else is applied before the last step, and the command's index is not reported as applied. `flush` and `openSnapshot`
 * may be called meanwhile; they must wait until the state is consistent again.
 */
export class LongApply<Result> {
  /** Set it while the steps wait for something else: they then cause no turns, and run at least once a tick. */
  isWaiting?: boolean;

  /** `step` gives null as long as there is more to do. A throw fails the node: see its event `fatal`. */
  constructor(readonly step: () => { readonly result: Result } | null) {}
}

/**
 * A consistent view of the state, to be streamed to a peer. It is always closed. Before a snapshot is installed, the
 * streams that read it are aborted, and it is closed when they have ended.
 */
export interface StateSnapshot {
  readonly meta: SnapshotMeta;
  /** Estimate of the bytes to come, for progress. */
  readonly sizeHint: number;
  /** A chunk is valid until the next one is requested; its memory may then be reused. */
  chunks(signal: AbortSignal): AsyncIterable<Uint8Array>;
  close(): void;
}

/** A received snapshot, complete and verified on disk, not yet in use. */
export interface StagedSnapshot {
  readonly meta: SnapshotMeta;
  /** Hex. */
  readonly hash: string;
}

/** The interface of an embedder's state: applies commands, and makes and installs snapshots. */
export interface StateMachine<Result = unknown, Local = unknown> {
  /**
   * The last point that survives a crash; index 0, without a configuration, if there is no usable state. A damaged
   * state is discarded at open and rebuilt: from the local log if that begins at index 1, else from a peer's snapshot.
   * durable.index <= applied, and the log is never compacted past it.
   */
  readonly durable: SnapshotMeta;
  /** Must not throw for an invalid command: return a result that says so. A throw fails the node. */
  apply(command: Command<Local>): Result | LongApply<Result>;
  /**
   * A committed configuration change, which the core has already applied. Also called for a change that the host's
   * `validateConfChange` refused, with `change` null, so that `index` and `confState` stay correct.
   */
  applyConfChange(change: ConfChange | null, at: { index: number; term: number; confState: ConfState }): void;
  /** Called after a run of applied entries, with the last of them. Empty entries are reported only here. */
  appliedTo(index: number, term: number): void;
  /** Makes durable everything applied before the call; `done` is given the point reached, which `durable` then shows. */
  flush(done: (error: Error | null, durable: SnapshotMeta | null) => void): void;
  /**
   * Asked before each flush that the options `flush…` call for; false postpones it, and the compaction of the log with
   * it. For a state whose flush costs the same however little has changed.
   */
  isFlushDue?(): boolean;
  /** A consistent snapshot at the applied index of the call (or later). */
  openSnapshot(done: (error: Error | null, snapshot: StateSnapshot | null) => void): void;
  /** Writes an incoming snapshot to a separate place and verifies it. The chunks are not changed afterwards. */
  stageSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot>;
  /** The staged snapshot that was found on disk at the start. */
  stagedSnapshot(): StagedSnapshot | null;
  /** Replaces the state by the staged snapshot. Idempotent: a start may call it again. */
  installSnapshot(staged: StagedSnapshot, done: (error: Error | null) => void): void;
  /** Deletes a staged snapshot that will not be installed. */
  discardStaged(): void;
  /** Closes everything that the state machine has open. Nothing is called afterwards. */
  close(): Promise<void>;
}
