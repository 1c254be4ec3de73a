/** The effects of the decision logic: synchronous calls that return at once. */
import type { ConfChange, ConfState, SnapshotMeta, StateType } from '@understudy/raft-core';
import type { RaftNodeError } from '../contracts/errors.js';
import type { Lane, SendResult } from '../contracts/transport.js';
import type { StreamSnapshot } from '../snapshots/stream-snapshot.js';

export interface LeaderChange {
  /** 0 when there is none. */
  readonly leader: number;
  readonly term: number;
  readonly state: StateType;
}

export interface ConfChanged {
  readonly confState: ConfState;
  readonly index: number;
  /** Null when a snapshot brought the configuration, or when the change was refused at apply. */
  readonly change: ConfChange | null;
}

export interface NodeEffects {
  /** Call `NodeCore.turn()` soon, after all input that is already waiting. Requested at most once a turn. */
  wake(): void;
  /** Call `NodeCore.sendHeld()` in about a millisecond. Requested once until then. */
  sendHeldSoon(): void;
  send(to: number, lane: Lane, frame: Uint8Array): SendResult;
  /** See `Transport.sendParts`. */
  sendParts?(to: number, lane: Lane, parts: readonly Uint8Array[]): SendResult;
  readonly streamSnapshot: StreamSnapshot;
  leaderChanged(change: LeaderChange): void;
  confChanged(change: ConfChanged): void;
  snapshotInstalled(meta: SnapshotMeta): void;
  /** The lost entries are refetched, and the log has recorded that durably: this member votes and counts again. */
  recovered(): void;
  warn(text: string, error: Error): void;
  /** Nothing more is accepted or sent; called once. */
  failed(error: RaftNodeError): void;
}
