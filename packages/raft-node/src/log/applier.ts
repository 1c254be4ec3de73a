/**
 * The core's apply thread: passes committed entries to the state machine, in order and a limited number each turn, so
 * that a long replay does not delay heartbeats. The core hands out only entries that the local log has made durable.
 * This is asserted here, since the state must never contain an entry that the log could lose.
 */
import assert from 'node:assert/strict';
import {
  type ConfChange,
  ConfChangeTransition,
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  type Entry,
  EntryType,
  type Message,
} from '@understudy/raft-core';
import type { RaftLog } from '../contracts/raft-log.js';
import { LongApply, type StateMachine } from '../contracts/state-machine.js';
import type { PendingProposal, PendingProposals } from '../requests/pending-proposals.js';
import { isProposal, proposalData, proposalView } from '../wire/proposal-header.js';

export interface ApplierOptions {
  readonly applyTurnEntries: number;
  readonly applyTurnBytes: number;
  readonly applyTurnMs: number;
  readonly applyKeepsData: boolean;
}

export interface ApplierDeps<Result, Local> {
  readonly log: RaftLog;
  readonly stateMachine: StateMachine<Result, Local>;
  readonly proposals: PendingProposals<Result, Local>;
  /** See `LogWriter.ensureCommitSynced`. */
  readonly ensureCommitSynced: (index: number) => boolean;
  readonly applyConfChange: (change: ConfChange) => ConfState;
  readonly validateConfChange: ((change: ConfChange, confState: ConfState) => string | null) | null;
  /** Milliseconds, monotonic: only for the time budget. */
  readonly now: () => number;
}

export interface ApplierSink {
  /** All entries of this StorageApply message are applied. */
  onMessageApplied(message: Message): void;
  /** A run ended; `bytes` and `entries` are its size. */
  onApplied(index: number, entries: number, bytes: number): void;
  /** `refused` is the host's reason; `change` is null then. */
  onConfApplied(entry: Entry, change: ConfChange | null, refused: string | null, confState: ConfState): void;
  /** The first entry of a later term than the ones before. */
  onTermApplied(term: number): void;
}

/** A change that changes nothing: member 0 is ignored. */
const NULL_CHANGE: ConfChange = Object.freeze({
  transition: ConfChangeTransition.Auto,
  changes: Object.freeze([Object.freeze({ type: ConfChangeType.AddNode, nodeId: 0 })]),
  context: new Uint8Array(0),
});

export class Applier<Result, Local> {
  // Index of the last entry given to the state machine; applied <= last durable index of the log.
  applied: number;
  // The term of that entry.
  appliedTerm: number;
  // The configuration as of `applied`.
  confState: ConfState;
  // Index of the entry that `confState` comes from, or of the state or snapshot that brought it. confIndex <= applied
  confIndex: number;
  // StorageApply messages with entries left to apply, oldest first.
  #queue: Message[] = [];
  // Position in the first of them.
  #position = 0;
  // The entry at `position` is being applied in steps, one a turn.
  #long: LongApply<Result> | null = null;
  // The entry at `position` is a configuration change whose commit is not durable yet.
  #awaitsSync = false;
  // The index of the last call of `appliedTo`. reportedIndex <= applied
  #reportedIndex: number;
  // Callers that get their results after the next call of `appliedTo`.
  #answered: PendingProposal<Result, Local>[] = [];
  #results: Result[] = [];

  constructor(
    private readonly deps: ApplierDeps<Result, Local>,
    private readonly options: ApplierOptions,
    private readonly sink: ApplierSink,
    start: { readonly index: number; readonly term: number; readonly confState: ConfState },
  ) {
    this.applied = start.index;
    this.#reportedIndex = start.index;
    this.appliedTerm = start.term;
    this.confState = start.confState;
    this.confIndex = start.index;
  }

  get idle(): boolean {
    return this.#queue.length === 0;
  }

  /** There are entries to apply, and the first of them does not wait for the host or the log. */
  get hasWork(): boolean {
    return !this.idle && !this.#awaitsSync && this.#long?.isWaiting !== true;
  }

  get queued(): number {
    let count = -this.#position;
    for (const message of this.#queue) count += message.entries.length;
    return count;
  }

  add(message: Message): void {
    const { entries } = message;
    if (entries.length === 0) {
      this.sink.onMessageApplied(message);
      return;
    }
    const last = (entries[entries.length - 1] as Entry).index;
    const durable = this.deps.log.lastIndex();
    if (last > durable) assert.fail(`entry ${last} is to be applied; the log is durable to ${durable}`);
    this.#queue.push(message);
  }

  /** Applies entries within the budget of a turn. Callers get their results even if a later entry throws. */
  run(): void {
    try {
      this.#run();
    } finally {
      this.#answer();
    }
  }

  #run(): void {
    const { now } = this.deps;
    const { applyTurnEntries, applyTurnBytes, applyTurnMs } = this.options;
    const until = now() + applyTurnMs;
    let count = 0;
    let bytes = 0;
    let maxEntries = applyTurnEntries;
    while (this.#queue.length > 0) {
      const message = this.#queue[0] as Message;
      const { entries } = message;
      while (this.#position < entries.length && count < maxEntries && bytes < applyTurnBytes) {
        const entry = entries[this.#position] as Entry;
        const isLong = this.#long !== null;
        if (!this.#apply(entry)) break;
        this.#position++;
        bytes += entry.data.length;
        count++;
        // A state cannot be flushed during a long entry, so the next one must not start in the same turn.
        if (isLong || now() >= until) maxEntries = count;
      }
      if (this.#position < entries.length) break;
      this.#queue.shift();
      this.#position = 0;
      this.#reportApplied();
      this.sink.onMessageApplied(message);
    }
    if (count === 0) return;
    this.#reportApplied();
    this.#answer();
    this.sink.onApplied(this.applied, count, bytes);
  }

  /** A snapshot replaced everything before it. */
  restored(at: { readonly index: number; readonly term: number; readonly confState: ConfState }): void {
    assert(this.idle, `${this.queued} entries are left to apply before the snapshot at ${at.index}`);
    this.applied = at.index;
    this.#reportedIndex = at.index;
    this.appliedTerm = at.term;
    this.confState = at.confState;
    this.confIndex = at.index;
  }

  /** False if the entry needs another turn. */
  #apply(entry: Entry): boolean {
    if (entry.index !== this.applied + 1) assert.fail(`entry ${entry.index} is to be applied after ${this.applied}`);
    // Once a removal is applied, that voter may be switched off: a restart must not need it to learn of the commit.
    this.#awaitsSync = entry.type !== EntryType.Normal && !this.deps.ensureCommitSynced(entry.index);
    if (this.#awaitsSync) return false;
    if (entry.term !== this.appliedTerm && this.#long === null) this.sink.onTermApplied(entry.term);
    switch (entry.type) {
      case EntryType.Normal:
        if (entry.data.length > 0 && !this.#applyCommand(entry)) return false;
        break;
      case EntryType.ConfChange:
      case EntryType.ConfChangeV2:
        this.#applyConfChange(entry);
        break;
      default:
        assert.fail(`entry ${entry.index} has type ${entry.type as number}, which is not known here`);
    }
    this.applied = entry.index;
    this.appliedTerm = entry.term;
    return true;
  }

  #applyCommand(entry: Entry): boolean {
    if (!isProposal(entry.data))
      assert.fail(`entry ${entry.index} has a payload of version ${entry.data[0]}, not known here`);
    const { proposals, stateMachine } = this.deps;
    const proposal = proposals.find(entry.data);
    let result: Result;
    if (this.#long === null) {
      const begun = stateMachine.apply({
        index: entry.index,
        term: entry.term,
        data: this.options.applyKeepsData ? proposalData(entry.data) : proposalView(entry.data),
        local: proposal === null ? undefined : proposal.local,
        isAwaited: proposal !== null,
      });
      if (begun instanceof LongApply) {
        this.#long = begun as LongApply<Result>;
        return false;
      }
      result = begun;
    } else {
      const done = this.#long.step();
      if (done === null) return false;
      this.#long = null;
      result = done.result;
    }
    if (proposal === null) return true;
    proposals.remove(proposal);
    this.#answered.push(proposal);
    this.#results.push(result);
    return true;
  }

  #applyConfChange(entry: Entry): void {
    const { validateConfChange, applyConfChange, stateMachine } = this.deps;
    // The host may keep and change the context.
    const change = decodeConfChange({ ...entry, data: new Uint8Array(entry.data) });
    // Leaving a joint configuration is never refused: its members were accepted when it was entered.
    const leaves = change.changes.length === 0;
    const refused = leaves || validateConfChange === null ? null : validateConfChange(change, this.confState);
    // The core may open a snapshot in there: the state machine needs the index of its state before.
    this.#reportApplied();
    this.confState = applyConfChange(refused === null ? change : NULL_CHANGE);
    this.confIndex = entry.index;
    const applied = refused === null ? change : null;
    stateMachine.applyConfChange(applied, { index: entry.index, term: entry.term, confState: this.confState });
    this.sink.onConfApplied(entry, applied, refused, this.confState);
  }

  #reportApplied(): void {
    if (this.#reportedIndex === this.applied) return;
    this.#reportedIndex = this.applied;
    this.deps.stateMachine.appliedTo(this.applied, this.appliedTerm);
  }

  #answer(): void {
    const answered = this.#answered;
    if (answered.length === 0) return;
    const results = this.#results;
    this.#answered = [];
    this.#results = [];
    for (let i = 0; i < answered.length; i++) {
      (answered[i] as PendingProposal<Result, Local>).done(null, results[i] as Result);
    }
  }
}
