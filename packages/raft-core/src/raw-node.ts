/**
 * The public interface of the core: the calls of a host, and the Ready that it takes work from. Every call returns at
 * once and does no I/O; its effects are in the next Ready. The README has the host's part of the contract.
 */
import { beginSession, handleSnapshotStatus, handleUnreachable } from './answers.js';
import type { ConfChange } from './conf-change.js';
import type { ConfState } from './conf-state.js';
import { handleDeadLeader, handleLeaderless, ownCampaign, resumeCampaign } from './election.js';
import type { Entry } from './entry.js';
import type { LogReader, LogReadFailure } from './log-reader.js';
import { restoreState } from './lost-state.js';
import { applyConfChange } from './membership.js';
import type { Message } from './message.js';
import { NextReady } from './next-ready.js';
import { type RaftOptions, resolveOptions } from './options.js';
import type { Progress } from './progress.js';
import { propose, proposeConfChange } from './proposal.js';
import { Raft } from './raft.js';
import { fail } from './raft-error.js';
import { requestRead } from './read-index.js';
import { type Ready, StateType } from './ready.js';
import { hasRefetched, type RecoveryStatus, recoveryStatus } from './recovery.js';
import { broadcastHeartbeat, fillWindow, resumeAppends, sendHeartbeat } from './replication.js';
import type { ProposeResult, ReadIndexResult, StepResult } from './results.js';
import type { SnapshotMeta } from './snapshot.js';
import { type Status, statusOf } from './status.js';
import { stepFromOutside } from './step.js';
import { tick } from './tick.js';
import { forwardTransfer, handOverIfStalled, transferLeadership } from './transfer.js';

export interface RawNodeDeps {
  readonly storage: LogReader;
  /** A random whole number in [0, exclusiveMax). The only source of randomness. */
  readonly random: (exclusiveMax: number) => number;
}

export class RawNode {
  private readonly raft: Raft;
  private readonly next: NextReady;

  /** Starts as a follower, from the state in `storage`. Throws `RaftError` (`invalid-option`). */
  constructor(deps: RawNodeDeps, options: RaftOptions) {
    this.raft = new Raft(deps.storage, deps.random, resolveOptions(options));
    this.next = new NextReady(this.raft);
  }

  get id(): number {
    return this.raft.id;
  }

  get term(): number {
    return this.raft.term;
  }

  /** The leader's id; 0 if none is known. */
  get lead(): number {
    return this.raft.lead;
  }

  get state(): StateType {
    return this.raft.state;
  }

  get commitIndex(): number {
    return this.raft.log.committed;
  }

  /** The index of the last entry in this log, durable or not. */
  get lastIndex(): number {
    return this.raft.log.lastIndex();
  }

  /** The last index that the host has reported as applied. */
  get appliedIndex(): number {
    return this.raft.log.applied;
  }

  /**
   * Whether a proposal that is forwarded now can only be appended in this term: the leader has `proposalTerms`. If so,
   * once an entry of a later term is applied, a proposal that was not applied before it never will be.
   */
  get passesOnInTerm(): boolean {
    return this.raft.options.proposalTerms && this.raft.leadChecksProposalTerms;
  }

  /** The target of a running leadership transfer; 0 for none. */
  get leadTransferee(): number {
    return this.raft.leadTransferee;
  }

  /**
   * The committed entries after `index`, durable here or not: at least one if there is any, limited to `maxBytes`. They
   * are for inspection; apply only what a Ready hands out.
   */
  committedAfter(index: number, maxBytes: number): readonly Entry[] | LogReadFailure {
    const { log } = this.raft;
    return log.slice(index + 1, log.committed + 1, maxBytes);
  }

  /** Advances the time by one tick. */
  tick(): void {
    tick(this.raft);
  }

  /** Campaigns at once, with the pre-vote if that is on. */
  campaign(): void {
    ownCampaign(this.raft);
  }

  /** Appends the payloads in order, all or none, or forwards them to the leader. */
  propose(data: readonly Uint8Array[]): ProposeResult {
    return propose(this.raft, data);
  }

  /**
   * Proposes a configuration change. The change takes effect when the host applies its entry and calls
   * `applyConfChange`.
   */
  proposeConfChange(change: ConfChange, format: 'v1' | 'v2' = 'v2'): ProposeResult {
    return proposeConfChange(this.raft, change, format);
  }

  /**
   * Applies the configuration change of a committed entry. The host calls this when it applies that entry: in order,
   * and before it reports the work that contained the entry as done. A host that ignores a change does not call this.
   * Returns the new configuration.
   */
  applyConfChange(change: ConfChange): ConfState {
    return applyConfChange(this.raft, change);
  }

  /** Processes a message from a peer, or a response from the host's storage threads. */
  step(message: Message): StepResult {
    return stepFromOutside(this.raft, message);
  }

  hasReady(): boolean {
    return this.next.isDue();
  }

  /**
   * Returns the work that is due. The host must do all of it, in order; in synchronous mode it then calls `advance()`.
   */
  ready(): Ready {
    return this.next.take();
  }

  /** Synchronous mode only: reports that everything in the last Ready is written, sent and applied. */
  advance(): void {
    this.next.advance();
  }

  /**
   * Asks for the index of a linearizable read. The answer is in `Ready.readStates` with the same `context`, or never
   * comes, if the leader changes or a message is lost; then ask again. A retry may keep its `context`, but a later read
   * must never reuse one, even after a restart: begin at a random one.
   */
  readIndex(context: number): ReadIndexResult {
    return requestRead(this.raft, this.raft.id, context);
  }

  /**
   * Transfers leadership to a voter, or asks the leader to do so. Given up after an election timeout; ignored for
   * learners.
   */
  transferLeadership(to: number): void {
    const { raft } = this;
    if (raft.state === StateType.Leader) {
      const target = raft.tracker.get(to);
      if (target !== undefined) transferLeadership(raft, target);
    } else if (raft.state === StateType.Follower) {
      forwardTransfer(raft, to);
    }
  }

  /**
   * Forgets the leader, so that this member grants votes that it would refuse while one is active. The election
   * timer goes on. No effect on leaders and candidates, nor with `lease-based` reads.
   */
  forgetLeader(): void {
    const { raft } = this;
    if (raft.state === StateType.Follower && raft.options.readOnly !== 'lease-based') raft.lead = 0;
  }

  /**
   * Reports that a connection to this peer has opened. A leader sends it a heartbeat now, instead of at the next
   * interval.
   */
  reportConnected(id: number): void {
    const progress = this.progressOfPeer(id);
    if (progress !== undefined) sendHeartbeat(this.raft, progress);
  }

  /**
   * Returns a new round number, which a leader sends to all members at once. A member whose `answeredRound` reaches that
   * number has answered a heartbeat that was sent after this call.
   */
  rollCall(): number {
    const { raft } = this;
    const round = raft.reads.beginRollCall();
    if (raft.state === StateType.Leader) broadcastHeartbeat(raft);
    return round;
  }

  /** Reports that the last messages to this peer are probably lost. */
  reportUnreachable(id: number): void {
    const progress = this.progressOfPeer(id);
    if (progress !== undefined) handleUnreachable(progress);
  }

  /**
   * Sets how many more bytes (by `entrySize`) of committed entries may be sent to this peer while it is a learner. Any
   * positive value allows at least one entry. If what remains is less than the previous append, it is not used. Newer
   * entries, heartbeats and commit indexes are not limited. For hosts that limit the cost of catching up. The limit
   * returns to `firstCatchUpBytes` when leadership or the peer's membership changes.
   */
  allowCatchUp(id: number, bytes: number): void {
    const progress = this.progressOfPeer(id);
    if (progress === undefined) return;
    progress.catchUpBytes = bytes;
    if (bytes > 0) fillWindow(this.raft, progress);
  }

  /**
   * Reports how the sending of a snapshot ended. Must be called for every MsgSnap: nothing else is sent to the peer
   * until then.
   */
  reportSnapshot(id: number, outcome: 'finished' | 'failed'): void {
    const progress = this.progressOfPeer(id);
    if (progress !== undefined) handleSnapshotStatus(progress, outcome === 'failed');
  }

  /**
   * For `crashFailover`: reports that this peer is most likely gone, as when it closed its connections and dialling it
   * again failed. If a majority reports a leader that still works, the only harm is a needless election.
   */
  reportDisconnected(id: number): void {
    if (id !== 0 && id === this.raft.lead) handleDeadLeader(this.raft);
  }

  /**
   * For `crashFailover`: reports that this member has just become connected to a quorum of the voters, counting itself.
   * Does nothing if a leader is known.
   */
  reportQuorumConnected(): void {
    handleLeaderless(this.raft);
  }

  /**
   * Reports that the peer lost a part of its log and is refetching it: its earlier acknowledgements no longer count.
   * With `replicationSessions`, a new session with match 0 begins, so that answers from before the loss are dropped.
   */
  reportRecovering(id: number): void {
    const progress = this.progressOfPeer(id);
    if (progress !== undefined) beginSession(this.raft, progress);
  }

  /**
   * Reports that this member has refetched everything that it lost, and the host's log has recorded that durably: from
   * now on it votes and counts. Call it only if `Status.recovery` says `refetched` and the vote is proven.
   */
  endRecovery(): void {
    const { recovery } = this.raft;
    if (recovery === null || !recovery.lost.voteProven || !hasRefetched(this.raft)) {
      fail(`a recovery that is not over is ended; ${this.raft.log.lastIndex()} entries are here`);
    }
    this.raft.recovery = null;
  }

  /**
   * After a start with `stateLost`, reports that the host has installed this snapshot and kept its log, which contains
   * the snapshot's last entry. If the log ends before that entry, step the MsgSnap instead.
   */
  restoreState(meta: SnapshotMeta): void {
    restoreState(this.raft, meta);
  }

  /** The progress of refetching lost entries; null if this member is not recovering. */
  get recovery(): RecoveryStatus | null {
    return recoveryStatus(this.raft);
  }

  /**
   * Whether a snapshot passed to `step` has yet to be installed: it is either accepted, or deferred until earlier
   * entries are applied. While true, the host must keep the snapshot's data. If false right after `step`, the snapshot
   * was refused and its data may be deleted.
   */
  get snapshotPending(): boolean {
    const { deferredSnapshot, log } = this.raft;
    return deferredSnapshot !== null || log.unstable.snapshot !== null;
  }

  /**
   * Reports for how many ticks this member's oldest unfinished log write has been running. See `stalledLeaderHandover`.
   */
  reportSlowDisk(appendTicks: number): void {
    handOverIfStalled(this.raft, appendTicks);
  }

  /** Reports that the entries for which the `LogReader` answered `pending` are in memory now. */
  entriesFetched(): void {
    this.raft.log.entriesFetched();
    if (this.raft.state === StateType.Leader) resumeAppends(this.raft);
    else resumeCampaign(this.raft);
  }

  /** For tests and simulators: sets the randomized election timeout, until the next change of role draws a new one. */
  setRandomizedElectionTicks(ticks: number): void {
    this.raft.randomizedElectionTicks = ticks;
  }

  status(): Status {
    return statusOf(this.raft);
  }

  private progressOfPeer(id: number): Progress | undefined {
    return this.raft.state === StateType.Leader && id !== this.raft.id ? this.raft.tracker.get(id) : undefined;
  }
}
