/**
 * The pending proposals of this member's callers. A proposal ends when its entry is applied here, when it is refused,
 * or at its deadline, with an unknown outcome. A proposal that can certainly not be applied any more, since no leader
 * accepted it or a later one has overwritten it, is proposed again, as long as its caller waits and there may be a new
 * leader. Their number and size are limited.
 */
import { RaftNodeError, type RaftNodeErrorCode } from '../contracts/errors.js';
import { PROPOSAL_HEADER_BYTES, ProposalHeader, proposalView } from '../wire/proposal-header.js';
import { NumberedList } from './numbered-list.js';
import { type TimerWheel, Waiter } from './timer-wheel.js';

export type ProposalDone<Result> = (error: RaftNodeError | null, result: Result | undefined) => void;

export class PendingProposal<Result, Local> extends Waiter {
  /** The term in which it was given to the core; 0 while it is queued, and was not sent anywhere. */
  term = 0;
  /**
   * True if an applied entry of a later term proves that the proposal never will be applied, unless it was applied
   * before.
   */
  provable = false;
  /** The leader that it was forwarded to, on the connection that existed then; 0 if it was not. */
  passedTo = 0;
  /**
   * The tick at which the caller's timeout ends; `deadline` is earlier if the outcome of the last attempt is not
   * awaited for so long.
   */
  callerDeadline = 0;
  /** If not 0, only this member may append it, as the leader of this term. */
  leaderTerm = 0;
  /** The tick until which the proposal waits for a leader. */
  patientUntil = 0;

  constructor(
    private readonly table: PendingProposals<Result, Local>,
    /** A new number for each attempt: an answer to one attempt does not count for the next. */
    public sequence: number,
    public payload: Uint8Array,
    readonly local: Local | undefined,
    readonly done: ProposalDone<Result>,
  ) {
    super();
  }

  override end(code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    this.table.giveUp(this, code, why, cause);
  }
}

export interface ProposalLimits {
  readonly maxProposalBytes: number;
  readonly maxPendingProposals: number;
  readonly maxPendingProposalBytes: number;
  /** How long a proposal waits for a leader, each time that it needs one. */
  readonly leaderWaitTicks: number;
}

/** With these reasons, another leader, or the same one a little later, may accept the proposal. */
const WORTH_WAITING: ReadonlySet<RaftNodeErrorCode> = new Set(['no-leader', 'transferring', 'unreachable', 'lost']);

export class PendingProposals<Result, Local> {
  readonly header: ProposalHeader;
  // Everything submitted or queued and not ended, by sequence.
  readonly #bySequence = new NumberedList<PendingProposal<Result, Local>>();
  // Not given to the core yet; those that ended meanwhile are skipped when it is taken.
  #queue: PendingProposal<Result, Local>[] = [];
  // Some were refused since the last `tryAgain`: another attempt before that would have the same result.
  #held = false;
  // Sum of the payloads in `bySequence`.
  #bytes = 0;

  constructor(
    proposer: number,
    run: number,
    private readonly wheel: TimerWheel,
    private readonly limits: ProposalLimits,
  ) {
    this.header = new ProposalHeader(proposer, run);
  }

  get count(): number {
    return this.#bySequence.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** True if there is something to give to the core, and a leader that may accept it. */
  get due(): boolean {
    return this.#queue.length > 0 && !this.#held;
  }

  /** Null when a limit refused it; `done` was called. */
  add(
    data: Uint8Array,
    local: Local | undefined,
    ticks: number,
    done: ProposalDone<Result>,
    prefix?: Uint8Array,
  ): PendingProposal<Result, Local> | null {
    const { maxProposalBytes, maxPendingProposals, maxPendingProposalBytes, leaderWaitTicks } = this.limits;
    const length = (prefix?.length ?? 0) + data.length;
    const size = length + PROPOSAL_HEADER_BYTES;
    if (length > maxProposalBytes) {
      done(new RaftNodeError('too-large', `proposal of ${length} bytes; the limit is ${maxProposalBytes}`), undefined);
      return null;
    }
    if (this.#bySequence.size >= maxPendingProposals || this.#bytes + size > maxPendingProposalBytes) {
      const what = `${this.#bySequence.size} proposals of ${this.#bytes} bytes are waiting`;
      done(new RaftNodeError('overloaded', what), undefined);
      return null;
    }
    const sequence = this.#bySequence.next;
    const proposal = new PendingProposal(this, sequence, this.header.encode(sequence, data, prefix), local, done);
    proposal.patientUntil = this.wheel.now + leaderWaitTicks;
    this.#bySequence.push(proposal);
    this.#bytes += size;
    this.#queue.push(proposal);
    this.wheel.add(proposal, ticks);
    proposal.callerDeadline = proposal.deadline;
    return proposal;
  }

  /** Everything queued and still wanted, in order. `ledTerm` is the term that this member leads; 0 if it does not. */
  takeQueue(ledTerm = 0): PendingProposal<Result, Local>[] {
    const queue = this.#queue;
    this.#queue = [];
    let allPending = true;
    for (let i = 0; i < queue.length; i++) {
      const proposal = queue[i] as PendingProposal<Result, Local>;
      if (proposal.leaderTerm !== 0 && proposal.leaderTerm !== ledTerm) {
        this.refuse(proposal, 'not-leader', `this member does not lead term ${proposal.leaderTerm}`);
      }
      allPending &&= this.#isPending(proposal);
    }
    return allPending ? queue : queue.filter((proposal) => this.#isPending(proposal));
  }

  /** The pending proposal of the entry with this payload; null if another member proposed it, or if it has ended. */
  find(payload: Uint8Array): PendingProposal<Result, Local> | null {
    const sequence = this.header.ownSequence(payload);
    return sequence === 0 ? null : (this.#bySequence.get(sequence) ?? null);
  }

  /** The proposal will certainly never be applied: it waits for a leader that accepts it, or fails. */
  refuse(proposal: PendingProposal<Result, Local>, code: RaftNodeErrorCode, why: string): void {
    if (!this.#isPending(proposal)) return;
    if (WORTH_WAITING.has(code) && this.wheel.now < proposal.patientUntil) {
      this.#queueAgain(proposal);
      return;
    }
    this.remove(proposal);
    proposal.done(new RaftNodeError(code, why, { outcome: 'not-applied' }), undefined);
  }

  refuseSequence(sequence: number, code: RaftNodeErrorCode, why: string): void {
    const proposal = this.#bySequence.get(sequence);
    if (proposal !== undefined) this.refuse(proposal, code, why);
  }

  /** Ends the wait; the outcome is unknown if the proposal was submitted. */
  giveUp(proposal: PendingProposal<Result, Local>, code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    if (!this.remove(proposal)) return;
    const outcome = proposal.term === 0 ? 'not-applied' : 'unknown';
    proposal.done(new RaftNodeError(code, why, { outcome, cause }), undefined);
  }

  giveUpAll(code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    for (const proposal of this.#bySequence.values()) this.giveUp(proposal, code, why, cause);
    this.#queue = [];
  }

  /** Called at every tick and change of leader: refused proposals may be accepted now. */
  tryAgain(): void {
    this.#held = false;
  }

  /**
   * The first entry of `term` is applied. A proposal that was appended in an earlier term and is not applied by now has
   * been overwritten, since entries of an earlier term never follow (dissertation, section 3.6). One that was forwarded
   * in an earlier term can no longer be appended. If the leader gives no such guarantee, the proposal may still be
   * applied, but the caller does not wait for long.
   */
  termApplied(term: number): void {
    for (const proposal of this.#bySequence.values()) {
      if (proposal.term === 0 || proposal.term >= term) continue;
      if (proposal.provable) {
        proposal.patientUntil = this.wheel.now + this.limits.leaderWaitTicks;
        this.refuse(proposal, 'lost', `proposed in term ${proposal.term}, overwritten in term ${term}`);
      } else {
        this.#hurry(proposal);
      }
    }
  }

  /** There is a new connection to a member: everything on the old one has arrived, or never will. */
  lineRenewed(peer: number): void {
    for (const proposal of this.#bySequence.values()) {
      if (proposal.term !== 0 && proposal.passedTo === peer) this.#hurry(proposal);
    }
  }

  /** A snapshot replaced entries. Those proposals may be in it, so their outcome is unknown. */
  snapshotInstalled(): void {
    for (const proposal of this.#bySequence.values()) {
      if (proposal.term === 0) continue;
      proposal.provable = false;
      this.#hurry(proposal);
    }
  }

  /** False when it has ended already. */
  remove(proposal: PendingProposal<Result, Local>): boolean {
    if (!this.#isPending(proposal)) return false;
    this.#bySequence.delete(proposal.sequence);
    this.#bytes -= proposal.payload.length;
    this.wheel.remove(proposal);
    return true;
  }

  #isPending(proposal: PendingProposal<Result, Local>): boolean {
    return this.#bySequence.get(proposal.sequence) === proposal;
  }

  #queueAgain(proposal: PendingProposal<Result, Local>): void {
    if (proposal.term !== 0) {
      this.#bySequence.delete(proposal.sequence);
      proposal.sequence = this.#bySequence.next;
      // The log may still use the bytes of the attempt before.
      proposal.payload = this.header.encode(proposal.sequence, proposalView(proposal.payload));
      proposal.term = 0;
      this.#bySequence.push(proposal);
      this.wheel.remove(proposal);
      this.wheel.add(proposal, proposal.callerDeadline - this.wheel.now);
    }
    this.#queue.push(proposal);
    this.#held = true;
  }

  /** Moves the deadline to an election's length from now, unless it was earlier. */
  #hurry(proposal: PendingProposal<Result, Local>): void {
    const ticks = Math.max(1, this.limits.leaderWaitTicks);
    if (proposal.deadline <= this.wheel.now + ticks) return;
    this.wheel.remove(proposal);
    this.wheel.add(proposal, ticks);
  }
}
