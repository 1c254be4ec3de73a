/**
 * The interface of an invariant: a name, and callbacks for the events that it needs. Each has a file of its own and
 * keeps only the state that it needs. The callbacks run after every event, so they do as little as possible. A broken
 * invariant throws a Violation.
 */
import type { Message, SnapshotMeta } from '@understudy/raft-core';
import type { Command, LogRecovery, LogWrite } from '@understudy/raft-node';
import type { StartState } from '@understudy/raft-node/testing';
import type { ClientOutcome, ClientRequest } from '../clients/request.js';
import type { Operation, OperationResult } from '../state/operation.js';
import type { Observed } from './observed.js';

export interface LoadedFacts {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
  readonly first: number;
  readonly last: number;
  readonly termAt: (index: number) => number | 'compacted' | 'unavailable';
  /** Null if the log is intact. */
  readonly recovering: LogRecovery | null;
}

export interface Check {
  readonly name: string;
  /** A log was opened; called before anything runs on it. */
  onLoaded?(process: Observed, log: LoadedFacts): void;
  /**
   * The member has refetched the lost entries and has asked the log to end the recovery. From now on that may become
   * durable at any time.
   */
  onRecoveryEnding?(process: Observed): void;
  /** The log has ended the recovery, and the member counts again. */
  onRecovered?(process: Observed): void;
  onStart?(process: Observed, start: StartState): void;
  /** A write was given to the log; the ledger does not have it yet. */
  onAppend?(process: Observed, write: LogWrite): void;
  /** The log has acknowledged a write; the ledger has it. */
  onDurable?(process: Observed, write: LogWrite): void;
  onCompact?(process: Observed, index: number): void;
  onSend?(process: Observed, message: Message): void;
  /** The member has become the leader of its term. */
  onLeader?(process: Observed): void;
  onTerm?(process: Observed, before: number): void;
  onCommit?(process: Observed, before: number): void;
  /** Called for the first member that considers the entry committed. */
  onFirstCommit?(process: Observed, index: number): void;
  onApplied?(process: Observed, before: number): void;
  onApply?(process: Observed, command: Command<unknown>, operation: Operation, result: OperationResult): void;
  onStateDurable?(process: Observed, meta: SnapshotMeta): void;
  /** The state was replaced, after a start or by an installed snapshot. */
  onStateReplaced?(process: Observed): void;
  /** The run has converged; called for each member. */
  onEnd?(process: Observed): void;
  onInvoke?(request: ClientRequest): void;
  onOutcome?(request: ClientRequest, outcome: ClientOutcome): void;
  onPromote?(process: Observed, learner: number): void;
}
