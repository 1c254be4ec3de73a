/**
 * The decisions of a member, synchronous and without a clock. Input (ticks, frames, requests, completions of log and
 * state machine) is accepted at once, and `turn()`, which the effect `wake` requests, does everything that follows. The
 * asynchronous shell and the simulator use the same code. It never uses a timer, a promise or the system's clock. After
 * a broken invariant, a failed write or an exception in `apply` it fails once, and accepts no more input.
 */
import { type ConfChange, type ConfState, EntryType, isMember, type Message, StateType } from '@understudy/raft-core';
import { RaftNodeError } from '../contracts/errors.js';
import { type ResolvedOptions, toTicks } from '../contracts/options.js';
import type { StagedSnapshot } from '../contracts/state-machine.js';
import type { Lane } from '../contracts/transport.js';
import { LogEviction } from '../log/log-eviction.js';
import type { ConfChangeDone, TransferDone } from '../requests/leader-requests.js';
import type { CallDone } from '../requests/peer-calls.js';
import type { PendingProposal, ProposalDone } from '../requests/pending-proposals.js';
import type { ReadDone, ReadStage } from '../requests/pending-reads.js';
import type { Waiter } from '../requests/timer-wheel.js';
import { isProposal, proposalData, proposalView } from '../wire/proposal-header.js';
import { LeaderSilence } from './leader-silence.js';
import { type ComponentHooks, createComponents, type NodeComponents, type NodeCoreDeps } from './node-components.js';
import { QuorumConnectivity } from './quorum-connectivity.js';
import { ReadyLoop } from './ready-loop.js';
import { type NodeCoreStatus, statusOf } from './status.js';

export class NodeCore<Result, Local> {
  readonly #deps: NodeCoreDeps<Result, Local>;
  readonly #options: ResolvedOptions;
  readonly #components: NodeComponents<Result, Local>;
  readonly #readyLoop: ReadyLoop<Result, Local>;
  readonly #eviction: LogEviction;
  readonly #quorum: QuorumConnectivity;
  /** Null without `earlyFailover`. */
  readonly #leaderSilence: LeaderSilence | null;

  // A turn has been asked for and has not begun.
  #awake = false;
  // Once set, new requests are refused with it.
  #refusal: RaftNodeError | null = null;
  // No input is accepted and nothing is sent any more; implies that `#refusal` is set.
  #halted = false;

  constructor(deps: NodeCoreDeps<Result, Local>, options: ResolvedOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#components = createComponents(deps, options, this.#hooks());
    this.#readyLoop = new ReadyLoop(this.#components, deps.effects, options);
    this.#eviction = new LogEviction(deps.log, this.#components.raw);
    this.#quorum = new QuorumConnectivity(options.id);
    this.#leaderSilence = options.earlyFailover
      ? new LeaderSilence(options.id, this.#ticks(options.electionTimeoutMs), (id) =>
          this.#components.traffic.silence(id),
        )
      : null;
  }

  get leader(): number {
    return this.#halted ? 0 : this.#components.raw.lead;
  }

  get isLeader(): boolean {
    return this.state === StateType.Leader;
  }

  get state(): StateType {
    return this.#halted ? StateType.Follower : this.#components.raw.state;
  }

  get term(): number {
    return this.#components.raw.term;
  }

  get commit(): number {
    return this.#components.raw.commitIndex;
  }

  get applied(): number {
    return this.#components.applier.applied;
  }

  get confState(): ConfState {
    return this.#components.applier.confState;
  }

  /** What ended this member; null while it works, and after an orderly stop. */
  get failure(): RaftNodeError | null {
    return this.#refusal?.code === 'failed' ? this.#refusal : null;
  }

  /** See `RaftNode.reportFault`. */
  get fault(): number {
    return this.#components.faults.own;
  }

  set fault(fault: number) {
    this.#components.faults.own = fault;
  }

  /** Everything that was handed to the state machine is applied. */
  get isApplied(): boolean {
    return this.#components.applier.idle;
  }

  /** Proposals and reads that wait for their answer. */
  get pendingRequests(): number {
    return this.#components.proposals.count + this.#components.reads.count;
  }

  /** See `RaftNode.prioritizeLearners`. */
  prioritizeLearners(ids: readonly number[]): void {
    this.#components.priorities.urgent = [...ids];
  }

  /** See `RaftNode.rollCall`. */
  rollCall(): number {
    // A node that has stopped takes no input, and no peer answers its roll call.
    let round = Number.POSITIVE_INFINITY;
    this.#input(() => {
      round = this.#components.raw.rollCall();
    });
    return round;
  }

  /** See `TransportHandlers.maxQueueDelayMs`. */
  maxQueueDelayMs(peer: number, stream: 'bulk' | 'snapshot'): number {
    return this.#components.priorities.maxQueueDelayMs(peer, stream);
  }

  /** See `RaftNode.scanUnapplied`. */
  scanUnapplied(afterIndex: number, visit: (data: Uint8Array, index: number) => void): boolean {
    if (this.#halted) return false;
    const { raw, unapplied } = this.#components;
    for (let scanned = Math.max(afterIndex, this.applied); scanned < this.commit;) {
      const kept = raw.state === StateType.Leader ? unapplied.slice(scanned + 1, this.commit, raw.term) : null;
      const entries = kept ?? raw.committedAfter(scanned, this.#options.applyTurnBytes);
      if (typeof entries === 'string') return false;
      for (const { type, data, index } of entries) {
        if (type !== EntryType.Normal || data.length === 0) continue;
        if (!isProposal(data)) return false;
        visit(this.#options.applyKeepsData ? proposalData(data) : proposalView(data), index);
      }
      scanned += entries.length;
    }
    return true;
  }

  // Requests. Each calls `done` once: immediately if it is refused (and then returns null), or later.

  propose(
    data: Uint8Array,
    local: Local | undefined,
    timeoutMs: number,
    done: ProposalDone<Result>,
    prefix?: Uint8Array,
  ): PendingProposal<Result, Local> | null {
    if (this.#refusal !== null) {
      done(this.#refusal, undefined);
      return null;
    }
    if (this.#isOutsideConfiguration()) {
      done(new RaftNodeError('not-member', 'this member was removed, or has not applied its addition yet'), undefined);
      return null;
    }
    this.#wake();
    return this.#components.proposals.add(data, local, this.#ticks(timeoutMs), done, prefix);
  }

  readBarrier(timeoutMs: number, done: ReadDone): Waiter | null {
    return this.#barrier('applied', timeoutMs, done);
  }

  commitBarrier(timeoutMs: number, done: ReadDone): Waiter | null {
    return this.#barrier('committed', timeoutMs, done);
  }

  changeMembership(change: ConfChange, timeoutMs: number, done: ConfChangeDone): Waiter | null {
    if (this.#refusal !== null) {
      done(this.#refusal, undefined);
      return null;
    }
    this.#wake();
    return this.#components.requests.changeMembership(change, this.#ticks(timeoutMs), done);
  }

  transferLeadership(to: number | 'any', timeoutMs: number, done: TransferDone): Waiter | null {
    if (this.#refusal !== null) {
      done(this.#refusal, 0);
      return null;
    }
    this.#wake();
    return this.#components.requests.transferLeadership(to, this.#ticks(timeoutMs), done);
  }

  callPeer(to: number, body: Uint8Array, timeoutMs: number, done: CallDone): Waiter | null {
    if (this.#refusal !== null) {
      done(this.#refusal, undefined);
      return null;
    }
    return this.#components.traffic.calls.call(to, body, this.#ticks(timeoutMs), done);
  }

  /** Calls back once everything applied by now is durable in the state. */
  flush(done: (error: Error | null) => void): void {
    if (this.#halted) done(this.#refusal);
    else this.#components.compaction.flush(done);
  }

  /** Flushes, then compacts the log down to `keepEntries` behind the durable state. */
  snapshot(keepEntries: number, done: (error: Error | null) => void): void {
    this.flush((error) => (error === null ? this.#components.compaction.compact(keepEntries, done) : done(error)));
  }

  // Input.

  /** `lateMs` is the time since this tick was due. */
  tick(lateMs = 0): void {
    this.#input(() => {
      const {
        learners,
        priorities,
        proposals,
        raw,
        reads,
        recovery,
        requests,
        sender,
        delegatedSender,
        delegation,
        compaction,
        faults,
        wheel,
        writer,
      } = this.#components;
      wheel.tick();
      this.#campaignAlone();
      // Connections to a quorum that were reported under a leader do not count when that leader transfers leadership
      // and its successor has sent nothing yet.
      if (this.#quorum.take(this.confState) && raw.lead === 0) raw.reportQuorumConnected();
      raw.tick();
      const ownSilence = 1 + lateMs / this.#options.heartbeatIntervalMs;
      if (this.#leaderSilence?.tick(raw.lead, this.confState.voters, ownSilence)) raw.reportDisconnected(raw.lead);
      if (raw.lead === 0) reads.tickWithoutLeader();
      else for (const number of reads.tick()) raw.readIndex(number);
      proposals.tryAgain();
      requests.tick((id) => this.#quorum.isConnected(id));
      compaction.tick();
      this.#eviction.tick(this.applied);
      sender.tick();
      recovery.tick();
      priorities.tick();
      learners.tick();
      delegation.tick();
      delegatedSender.tick();
      faults.tick((id) => this.#components.traffic.isLive(id));
      this.#handOverIfStalled(writer.stalledTicks(wheel.now));
    });
  }

  /** A write has stalled only if a quorum has had its entries for most of that time. Otherwise all disks are slow. */
  #handOverIfStalled(ticks: number): void {
    const { raw, faults } = this.#components;
    if (ticks === 0 || 2 * faults.lag.behindTicks(raw.term, this.#deps.log.lastIndex()) <= ticks) return;
    const { leadTransferee } = raw.status();
    raw.reportSlowDisk(ticks);
    if (raw.status().leadTransferee === leadTransferee) return;
    const cause = new Error(`no write to the log has completed for ${ticks * this.#options.heartbeatIntervalMs} ms`);
    this.#deps.effects.warn('the disk of this leader stalls, so it hands over', cause);
  }

  frameReceived(from: number, frame: Uint8Array): void {
    this.#input(() => this.#components.traffic.frameReceived(from, frame));
  }

  peerConnected(peer: number, lane: Lane): void {
    if (lane === 'control') {
      this.#quorum.connected(peer);
      this.#components.sender.peerReturned(peer);
    } else this.#components.proposals.lineRenewed(peer);
    this.#input(() => this.#components.raw.reportConnected(peer));
  }

  peerDisconnected(peer: number, lane: Lane): void {
    if (lane === 'control') this.#quorum.disconnected(peer);
    this.#input(() => {
      if (lane === 'bulk') this.#components.raw.reportUnreachable(peer);
      else this.#components.traffic.calls.peerUnreachable(peer);
    });
  }

  /** Sets the whole set of peers; everything known about others is deleted. */
  retainPeers(ids: ReadonlySet<number>): void {
    this.#components.traffic.retain(ids);
  }

  /** The peer's process is gone. */
  peerDead(peer: number): void {
    this.#leaderSilence?.forget(peer);
    this.#input(() => {
      this.#components.raw.reportDisconnected(peer);
      this.#components.delegation.sourceDead(peer);
    });
  }

  transportFailed(cause: Error): void {
    this.#fail(`member ${this.#options.id} cannot take part`, cause);
  }

  /** Whether the offer should replace a snapshot that is being staged. */
  wantsSnapshot(from: number, header: Uint8Array): boolean {
    return this.#components.receiver.wants(from, header);
  }

  /** Throws a RaftNodeError to refuse it; else stage it, then call `snapshotStaged` or `stagingFailed`. */
  snapshotOffered(from: number, header: Uint8Array): Message {
    if (this.#refusal !== null) throw this.#refusal;
    this.#components.traffic.heard(from);
    return this.#components.receiver.accept(from, header);
  }

  stagingFailed(): void {
    this.#components.receiver.stagingFailed();
  }

  /**
   * False if the core refuses it; otherwise it is installed, at once or after the earlier committed entries are
   * applied.
   */
  snapshotStaged(message: Message, staged: StagedSnapshot): boolean {
    if (this.#halted) return false;
    if (this.#components.receiver.restoresState(staged)) {
      this.#components.receiver.restore(message, staged);
      return true;
    }
    this.#components.receiver.stepping(staged);
    this.#input(() => this.#components.raw.step(message));
    this.turn();
    return this.#components.receiver.busy;
  }

  turn(): void {
    this.#awake = false;
    if (this.#halted) return;
    try {
      if (this.#readyLoop.run()) this.#wake();
    } catch (error) {
      this.#fail('a turn failed', error as Error);
    }
  }

  /** Sends the commit indexes that were held back to travel with an append. */
  sendHeld(): void {
    if (this.#halted) return;
    try {
      this.#components.traffic.sendHeld();
    } catch (error) {
      this.#fail('sending failed', error as Error);
    }
  }

  /** Refuses new requests from now on; waiting ones continue. */
  refuseNew(): void {
    this.#refusal ??= new RaftNodeError('stopped', 'the member is stopping');
  }

  /** Stops accepting input and sending, and ends everything that waits. */
  halt(): void {
    if (!this.#halted) this.#end(new RaftNodeError('stopped', 'the member has stopped'));
  }

  status(): NodeCoreStatus {
    const { log, stateMachine } = this.#deps;
    const status = statusOf(this.#components, log, stateMachine.durable.index, this.#options.heartbeatIntervalMs);
    return this.#halted ? { ...status, leader: 0, state: this.state, peers: [], transferee: 0 } : status;
  }

  #barrier(stage: ReadStage, timeoutMs: number, done: ReadDone): Waiter | null {
    if (this.#refusal !== null) {
      done(this.#refusal, 0);
      return null;
    }
    this.#wake();
    return this.#components.reads.add(stage, this.#ticks(timeoutMs), done);
  }

  #hooks(): ComponentHooks {
    const { effects } = this.#deps;
    return {
      input: (work) => this.#input(work),
      wake: () => this.#wake(),
      fail: (what, cause) => this.#fail(what, cause),
      onStorageDone: (message) => {
        this.#readyLoop.onStorageDone(message);
        this.#wake();
      },
      onApplied: (index, entries, bytes) => {
        this.#components.compaction.onApplied(entries, bytes);
        this.#components.reads.reached('applied', index);
        this.#components.requests.onApplied(index);
      },
      onConfApplied: (entry, change, refused, confState) => {
        this.#components.requests.onConfApplied(entry, refused, confState);
        effects.confChanged({ confState, index: entry.index, change });
      },
      quiesce: (callback) => {
        this.#readyLoop.quiesce(callback);
        this.#wake();
      },
      onInstalled: (message) => this.#onInstalled(message),
    };
  }

  #onInstalled(message: Message): void {
    const { snapshot } = message;
    if (snapshot === null) return;
    const { applier, proposals, raw, reads, requests, compaction } = this.#components;
    const { effects } = this.#deps;
    const { index, term, confState } = snapshot;
    applier.restored({ index, term, confState });
    proposals.snapshotInstalled();
    requests.onSnapshotInstalled();
    compaction.resume();
    reads.reached('applied', index);
    // The core has ignored the leader's answers if the former configuration lacked it, as that of a new member does.
    for (const number of reads.retryAll()) this.#input(() => raw.readIndex(number));
    effects.confChanged({ confState, index, change: null });
    effects.snapshotInstalled({ index, term, confState });
  }

  /** The only voter need not wait for the election timeout. */
  #campaignAlone(): void {
    const { raw, wheel } = this.#components;
    if (wheel.now !== 1 || raw.lead !== 0) return;
    const { voters, votersOutgoing } = this.confState;
    if (voters.length === 1 && voters[0] === this.#options.id && votersOutgoing.length === 0) raw.campaign();
  }

  #isOutsideConfiguration(): boolean {
    const { confState } = this;
    return confState.voters.length > 0 && !isMember(confState, this.#options.id);
  }

  #ticks(ms: number): number {
    return toTicks(this.#options, ms);
  }

  #input(work: () => void): void {
    if (this.#halted) return;
    try {
      work();
      this.#wake();
    } catch (error) {
      this.#fail('an input failed', error as Error);
    }
  }

  #wake(): void {
    if (this.#awake || this.#halted) return;
    this.#awake = true;
    this.#deps.effects.wake();
  }

  #fail(what: string, cause: Error): void {
    if (this.#halted) return;
    const error = new RaftNodeError('failed', `${what}: ${cause.message}`, { cause });
    this.#end(error);
    this.#deps.effects.failed(error);
  }

  #end(error: RaftNodeError): void {
    this.#halted = true;
    this.#refusal = error;
    const { proposals, reads, requests, sender, delegatedSender, traffic, compaction } = this.#components;
    const { code, message, cause } = error;
    proposals.giveUpAll(code, message, cause);
    reads.refuseAll(code, message, cause);
    requests.endAll(code, message, cause);
    traffic.calls.failAll(code, message, cause);
    compaction.endAll(error);
    sender.abortAll();
    delegatedSender.abort();
  }
}
