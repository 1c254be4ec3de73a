/**
 * The truth of a run, collected from outside: what each member has written and what of it is durable, every entry that
 * was ever in a log, what is committed, and every vote. Invariants read it; the code under test does not.
 */
import type { ConfState, Entry, SnapshotMeta } from '@understudy/raft-core';
import type { LogWrite } from '@understudy/raft-node';
import { FOUNDING, type Origin } from './origin.js';
import { ShadowLog } from './shadow-log.js';

export interface HardFacts {
  term: number;
  vote: number;
}

/**
 * The records of one member id, over all its processes. They stay when the member's disk is wiped, since its messages
 * were already sent.
 */
export class MemberLedger {
  /** Everything that was given to the log. */
  readonly queued = new ShadowLog();
  /** Everything that the log has acknowledged. */
  readonly durable = new ShadowLog();
  /**
   * During a recovery: the entries acknowledged before the loss. A leader may count these for a while, but no later
   * ones.
   */
  before: ShadowLog | null = null;
  /** Given to the log and not acknowledged, oldest first. */
  pending: LogWrite[] = [];
  readonly queuedHard: HardFacts = { term: 0, vote: 0 };
  readonly durableHard: HardFacts = { term: 0, vote: 0 };
  /** The last durable index of the state; it decreases if the state is deleted or replaced by an older copy. */
  stateIndex = 0;

  constructor(readonly id: number) {}

  /** Its log begins after this entry, since before the run. */
  beginAt(snapshot: SnapshotMeta): void {
    for (const log of [this.queued, this.durable]) log.apply({ entries: [], snapshot });
  }

  /** Whether a leader may count this member as having the entry. */
  counts(index: number, term: number): boolean {
    return (this.before ?? this.durable).holds(index, term);
  }
}

export interface KnownEntry {
  readonly entry: Entry;
  /** Term of the entry before it. */
  readonly previousTerm: number;
}

export class Ledger {
  readonly members = new Map<number, MemberLedger>();
  /** Every known entry, by index; a few terms each. */
  private readonly entries = new Map<number, KnownEntry[]>();
  /** By index, from the origin to `commit`. */
  readonly committed = new Map<number, Entry>();
  commit = 0;
  /** All durable votes: term, then voter, then candidate. */
  readonly votes = new Map<number, Map<number, number>>();

  constructor({ index, term }: Origin = FOUNDING) {
    this.addCommitted({ term, index, type: 0, data: new Uint8Array(0) });
  }

  addCommitted(entry: Entry): void {
    this.committed.set(entry.index, entry);
    this.commit = entry.index;
  }

  member(id: number): MemberLedger {
    let member = this.members.get(id);
    if (member === undefined) {
      member = new MemberLedger(id);
      this.members.set(id, member);
    }
    return member;
  }

  /** The entry with that index and term, if any log ever had it. */
  known(index: number, term: number): KnownEntry | undefined {
    return this.entries.get(index)?.find(({ entry }) => entry.term === term);
  }

  add(known: KnownEntry): void {
    const { index } = known.entry;
    const same = this.entries.get(index);
    if (same === undefined) this.entries.set(index, [known]);
    else same.push(known);
  }

  queue(id: number, write: LogWrite): void {
    const member = this.member(id);
    member.queued.apply(write);
    member.pending.push(write);
    if (write.hardState === null) return;
    member.queuedHard.term = write.hardState.term;
    member.queuedHard.vote = write.hardState.vote;
  }

  acknowledge(id: number, write: LogWrite): void {
    const member = this.member(id);
    member.durable.apply(write);
    const at = member.pending.indexOf(write);
    if (at >= 0) member.pending.splice(at, 1);
    if (write.hardState === null || !write.mustSync) return;
    const { term, vote } = write.hardState;
    member.durableHard.term = term;
    member.durableHard.vote = vote;
    if (vote !== 0) this.recordVote(term, id, vote);
  }

  recordVote(term: number, voter: number, candidate: number): void {
    let votes = this.votes.get(term);
    if (votes === undefined) {
      votes = new Map();
      this.votes.set(term, votes);
    }
    votes.set(voter, candidate);
  }

  /** Whether `holds` is true for a majority of voters in both halves of a configuration. */
  isQuorum(conf: ConfState, holds: (id: number) => boolean): boolean {
    return majority(conf.voters, holds) && (conf.votersOutgoing.length === 0 || majority(conf.votersOutgoing, holds));
  }
}

function majority(voters: readonly number[], holds: (id: number) => boolean): boolean {
  let count = 0;
  for (const id of voters) if (holds(id)) count++;
  return 2 * count > voters.length;
}
