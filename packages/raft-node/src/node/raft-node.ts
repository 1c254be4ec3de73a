/**
 * A member of a Raft group, for embedders: the asynchronous shell (promises, timers, signals, events) around
 * `NodeCore`, which decides. Nothing that the protocol depends on is decided here.
 */
import { EventEmitter } from 'node:events';
import { promisify } from 'node:util';
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';
import { type Clock, systemClock } from '../contracts/clock.js';
import { RaftNodeError } from '../contracts/errors.js';
import type { Logger } from '../contracts/logger.js';
import { type RaftNodeOptions, type ResolvedOptions, resolveOptions } from '../contracts/options.js';
import type { RaftLog } from '../contracts/raft-log.js';
import type { StagedSnapshot, StateMachine } from '../contracts/state-machine.js';
import type { PeerAddress, PeerStatus, Transport } from '../contracts/transport.js';
import { GuardedStateMachine } from '../log/guarded-state-machine.js';
import type { CallHandler } from '../requests/peer-calls.js';
import { checkBytes, checkChange, checkCount, checkTimeout } from '../requests/request-arguments.js';
import type { Waiter } from '../requests/timer-wheel.js';
import { Staging } from '../snapshots/staging.js';
import { paced } from '../snapshots/throttled-chunks.js';
import { sendFrame } from '../wire/outbox.js';
import { NodeCore } from './node-core.js';
import type { ConfChanged, LeaderChange, NodeEffects } from './node-effects.js';
import { hasQuorum } from './quorum-connectivity.js';
import { prepareStart, type StartState } from './start-state.js';
import type { RaftNodeStatus } from './status.js';
import { Ticker } from './ticker.js';

/** The caller opens these. After a successful `start` the node owns them, and `stop` closes them. */
export interface RaftNodeDeps<Result, Local> {
  readonly log: RaftLog;
  readonly transport: Transport;
  readonly stateMachine: StateMachine<Result, Local>;
  readonly clock?: Clock;
  /** A uniform integer in [0, exclusiveMax). Default: Math.random's. */
  readonly random?: (exclusiveMax: number) => number;
  readonly logger?: Logger;
}

/** The events of a member, after the turn that they belong to. */
export interface RaftNodeEvents {
  'leader-change': [LeaderChange];
  'conf-change': [ConfChanged];
  /** The state was replaced by a snapshot from a peer. */
  'snapshot-installed': [SnapshotMeta];
  /** The log had lost entries; they are refetched, and this member votes and counts again. */
  recovered: [];
  /**
   * The clock of this member has ticked, so many milliseconds late: once each heartbeat interval, but once for all ticks
   * that a held-up event loop has missed. Periodic work that follows it wakes an idle process no further.
   */
  tick: [lateMs: number];
  /**
   * The log, the state machine or the transport has failed; nothing more is accepted. The process should exit. With
   * neither a listener nor a logger, the error becomes a process warning.
   */
  fatal: [RaftNodeError];
}

/** Options of requests that wait. */
export interface CallOptions {
  /** Rounded up to whole heartbeat intervals. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal;
}

/** Options of `RaftNode.propose`. */
export interface ProposeOptions<Local> extends CallOptions {
  /** Given to `apply` on this member, beside the bytes, so that nothing is decoded twice. */
  readonly local?: Local | undefined;
  /**
   * For what a leader has decided from its own memory: the proposal is never forwarded, and fails with `not-leader`
   * unless this member appends it as the leader of this term.
   */
  readonly leaderTerm?: number | undefined;
  /** Bytes that stand before `data` in the proposal, such as a header. It spares the caller a copy of long data. */
  readonly prefix?: Uint8Array | undefined;
}

/**
 * Longer than a nearby client needs between an answer and its next write. Reads and watches on followers are delayed by
 * as much.
 */
const HOLD_MS = 1;

type GuardedDeps<Result, Local> = RaftNodeDeps<Result, Local> & {
  readonly stateMachine: GuardedStateMachine<Result, Local>;
};

type Answer<T> = (error: Error | null, value: T | undefined) => void;

/** One member of a replicated state machine. It drives the Raft core with a log, a transport and a clock. */
export class RaftNode<Result = unknown, Local = unknown> extends EventEmitter<RaftNodeEvents> {
  readonly #deps: GuardedDeps<Result, Local>;
  readonly #options: ResolvedOptions;
  readonly #clock: Clock;
  readonly #core: NodeCore<Result, Local>;
  readonly #ticker: Ticker;
  /** Ends the handover of a stopping leader; null before it begins. */
  #handover: AbortController | null = null;
  #addresses: readonly PeerAddress[] = [];
  #hadLeader = false;
  #staging: Staging<StagedSnapshot> | null = null;
  /** The last `leader-change` named this member. */
  #announcedLeading = false;
  #stopped: Promise<void> | null = null;

  /**
   * Finishes what a crash interrupted, bootstraps a new cluster if there is `options.bootstrap`, and starts. Rejects
   * with `invalid-options`, `damaged`, or the errors of log and state machine; the caller must then close what it
   * opened.
   */
  static async start<Result, Local>(
    given: RaftNodeDeps<Result, Local>,
    options: RaftNodeOptions,
  ): Promise<RaftNode<Result, Local>> {
    const resolved = resolveOptions(options);
    const deps = { ...given, stateMachine: new GuardedStateMachine(given.stateMachine) };
    const start = (await promisify(prepareStart)(deps, resolved.bootstrap?.members ?? null)) as StartState;
    const node = new RaftNode(deps, resolved, start);
    node.#logDamage(start);
    node.#run();
    return node;
  }

  private constructor(deps: GuardedDeps<Result, Local>, options: ResolvedOptions, start: StartState) {
    super();
    this.#deps = deps;
    this.#options = options;
    this.#clock = deps.clock ?? systemClock;
    this.#core = new NodeCore(
      {
        log: deps.log,
        stateMachine: deps.stateMachine,
        effects: this.#effects(),
        random: deps.random ?? ((exclusiveMax) => Math.floor(Math.random() * exclusiveMax)),
        now: () => this.#clock.now(),
        start,
        callHandler: this.#callHandler(),
      },
      options,
    );
    this.#ticker = new Ticker(this.#clock, options.heartbeatIntervalMs, (lateMs) => {
      this.#core.tick(lateMs);
      this.emit('tick', lateMs);
    });
  }

  get id(): number {
    return this.#options.id;
  }

  get electionTimeoutMs(): number {
    return this.#options.electionTimeoutMs;
  }

  /** False once the node has failed or stopped. */
  get isLeader(): boolean {
    return this.#core.isLeader;
  }

  /** 0 when none is known. */
  get leader(): number {
    return this.#core.leader;
  }

  get term(): number {
    return this.#core.term;
  }

  /** The error of `fatal`, also if that was emitted before there was a listener, as with the first entries after a start. */
  get failure(): RaftNodeError | null {
    return this.#core.failure;
  }

  get appliedIndex(): number {
    return this.#core.applied;
  }

  get confState(): ConfState {
    return this.#core.confState;
  }

  /** A flush of the state has begun, and waits for nothing but the state machine: not for the steps of a `LongApply`. */
  get isFlushing(): boolean {
    return this.#deps.stateMachine.flushes > 0 && this.#core.isApplied;
  }

  /** The number last given to `reportFault`; 0 at first. */
  get fault(): number {
    return this.#core.fault;
  }

  /**
   * Says that this member cannot do its work, by a number whose meaning the host defines; 0 says that it can again. The
   * leader shows it in `status().peers` after the next heartbeat, and `transferLeadership` does not choose this member.
   */
  reportFault(fault: number): void {
    checkCount('fault', fault);
    this.#core.fault = fault;
  }

  /**
   * Names the learners that are needed as voters, until the next call or the end of this leadership. Their snapshots
   * count against no limit on streams, and other learners get a tenth of the rate while these catch up.
   */
  prioritizeLearners(ids: readonly number[]): void {
    this.#core.prioritizeLearners(ids);
  }

  /**
   * Returns a new round number, which a leader sends to all members at once. A peer whose `answeredRound` in `status()`
   * reaches that number has answered a heartbeat that was sent after this call.
   */
  rollCall(): number {
    return this.#core.rollCall();
  }

  /** Resolves with what `apply` returned for these bytes, on this member. Works on every member, while there is a leader. */
  propose(data: Uint8Array, options: ProposeOptions<Local> = {}): Promise<Result> {
    const timeoutMs = options.timeoutMs ?? this.#options.proposalTimeoutMs;
    return request<Result>(options.signal, (answer) => {
      checkBytes('data', data);
      checkTimeout(timeoutMs);
      const { local, leaderTerm = 0, prefix } = options;
      if (prefix !== undefined) checkBytes('prefix', prefix);
      checkCount('leaderTerm', leaderTerm);
      const proposal = this.#core.propose(data, local, timeoutMs, answer, prefix);
      if (proposal !== null) proposal.leaderTerm = leaderTerm;
      return proposal;
    });
  }

  /**
   * A linearizable read point. Resolves, with the applied index, once the state here holds everything that was
   * acknowledged anywhere before the call. Works on every member, while there is a leader. Dissertation, section 6.4.
   */
  readBarrier(options: CallOptions = {}): Promise<number> {
    const timeoutMs = options.timeoutMs ?? this.#options.readTimeoutMs;
    return request<number>(options.signal, (answer) => {
      checkTimeout(timeoutMs);
      return this.#core.readBarrier(timeoutMs, answer);
    });
  }

  /**
   * Like `readBarrier`, but does not wait for this member's disk. When it resolves, everything that was acknowledged
   * anywhere before the call is either in the state or visible to `scanUnapplied`.
   */
  async commitBarrier(options: CallOptions = {}): Promise<void> {
    const timeoutMs = options.timeoutMs ?? this.#options.readTimeoutMs;
    checkTimeout(timeoutMs);
    await request<number>(options.signal, (answer) => this.#core.commitBarrier(timeoutMs, answer));
  }

  /**
   * Visits, in order, the commands after `afterIndex` that are committed but not fully applied here. Returns false if it
   * stopped early, because the rest is not in memory or the member has stopped. A leader keeps the entries of its own
   * term in memory until it has applied them.
   */
  scanUnapplied(afterIndex: number, visit: (data: Uint8Array, index: number) => void): boolean {
    checkCount('afterIndex', afterIndex);
    return this.#core.scanUnapplied(afterIndex, visit);
  }

  /**
   * Leader only. Resolves with the configuration once the change is durable and applied here. If it takes the votes of
   * half of the voters or more, this leader's among them, leadership goes to a voter that stays, if there is one, and
   * the call rejects with `not-leader`.
   */
  changeMembership(change: ConfChange, options: CallOptions = {}): Promise<ConfState> {
    const timeoutMs = options.timeoutMs ?? this.#options.proposalTimeoutMs;
    return request<ConfState>(options.signal, (answer) => {
      checkChange(change);
      checkTimeout(timeoutMs);
      return this.#core.changeMembership(change, timeoutMs, answer);
    });
  }

  /**
   * Leader only. Resolves with the new leader's id. `'any'` is the most caught-up voter that answers, or the next best
   * if that one disconnects.
   */
  transferLeadership(to: number | 'any', options: CallOptions = {}): Promise<number> {
    const timeoutMs = options.timeoutMs ?? 2 * this.#options.electionTimeoutMs;
    return request<number>(options.signal, (answer) => {
      checkTimeout(timeoutMs);
      return this.#core.transferLeadership(to, timeoutMs, answer);
    });
  }

  /** Sends a small request to a peer, which its `onPeerCall` answers. Sent at most once. */
  callPeer(to: number, body: Uint8Array, options: CallOptions = {}): Promise<Uint8Array> {
    const timeoutMs = options.timeoutMs ?? this.#options.peerCallTimeoutMs;
    return request<Uint8Array>(options.signal, (answer) => {
      checkCount('to', to);
      checkBytes('body', body);
      checkTimeout(timeoutMs);
      return this.#core.callPeer(to, body, timeoutMs, answer);
    });
  }

  /** Sets the URLs of all peers, replacing the former set. This member may be among them. */
  setPeerAddresses(peers: readonly PeerAddress[]): void {
    if (this.#stopped !== null) return;
    const others = peers.filter((peer) => peer.id !== this.id);
    this.#core.retainPeers(new Set(others.map((peer) => peer.id)));
    this.#deps.transport.setPeers(others);
    this.#addresses = others;
  }

  /** The other machines of the last `setPeerAddresses`, members or not, and whether the transport is connected to each. */
  peerAddresses(): (PeerAddress & Pick<PeerStatus, 'connected' | 'hasStopped'>)[] {
    const { transport } = this.#deps;
    return this.#addresses.map(({ id, urls }) => {
      const { connected = false, hasStopped } = transport.peerStatus(id) ?? {};
      return { id, urls, connected, ...(hasStopped && { hasStopped }) };
    });
  }

  /** The state of this member and, on the leader, of its peers. */
  status(): RaftNodeStatus {
    const { lagMs } = this.#ticker;
    return { ...this.#core.status(), loopLagMs: lagMs, maxLoopLagMs: this.#ticker.takeMaxLagMs() };
  }

  /** Flushes the state, then compacts the log down to `keepEntries` (default: the option) behind it. */
  async snapshot(options: { readonly keepEntries?: number } = {}): Promise<void> {
    const keepEntries = options.keepEntries ?? this.#options.keepEntries;
    checkCount('keepEntries', keepEntries);
    await promisify(this.#core.snapshot).call(this.#core, keepEntries);
  }

  /**
   * With `handOver`, transfers leadership first. Then waits for pending proposals and reads, and for new ones, until a
   * heartbeat interval has passed without any. Then refuses new requests, flushes the state, and closes transport,
   * state machine and log. `drainTimeoutMs` limits the transfer and the wait, each. Later calls return the same
   * promise.
   */
  stop(options: { readonly handOver?: boolean } = {}): Promise<void> {
    this.#stopped ??= this.#stop(options.handOver ?? false);
    return this.#stopped;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  #logDamage({ recovering, stateLost }: StartState): void {
    const { logger } = this.#deps;
    if (recovering !== null) {
      const { highWaterIndex, reason, voteProven } = recovering;
      logger?.warn('the log lost entries; this member recovers', { reason, highWaterIndex, voteProven });
    }
    if (stateLost) logger?.warn('there is no usable state; a peer is asked for a snapshot');
  }

  #run(): void {
    const core = this.#core;
    this.#deps.transport.start({
      onFrame: (from, _lane, frame) => core.frameReceived(from, frame),
      onSnapshot: (from, header, chunks) => this.#receiveSnapshot(from, header, chunks),
      onConnected: (peer, lane) => core.peerConnected(peer, lane),
      onDisconnected: (peer, lane) => {
        core.peerDisconnected(peer, lane);
        if (this.#handover !== null && this.#isCutOff()) this.#handover.abort();
      },
      onPeerDead: (peer) => core.peerDead(peer),
      maxQueueDelayMs: (peer, stream) => core.maxQueueDelayMs(peer, stream),
      voters: () => [...new Set([...core.confState.voters, ...core.confState.votersOutgoing])],
      onFatal: (error) => core.transportFailed(error),
    });
    this.#ticker.start();
    core.turn();
  }

  #effects(): NodeEffects {
    const { transport, logger } = this.#deps;
    // Runs at the end of the event loop's phase that reads sockets and finished disk writes. So a single request does
    // not wait, and everything that arrived together is handled in one turn.
    const turn = () => this.#core.turn();
    return {
      wake: () => {
        setImmediate(turn);
      },
      sendHeldSoon: () => {
        this.#clock.after(HOLD_MS, () => this.#core.sendHeld());
      },
      send: (to, lane, frame) => transport.send(to, lane, frame),
      sendParts: (to, lane, parts) => sendFrame(transport, to, lane, parts),
      streamSnapshot: (to, header, snapshot, done, pace) => {
        const controller = new AbortController();
        const { signal } = controller;
        const chunks = paced(snapshot.chunks(signal), pace, this.#clock, signal);
        transport.sendSnapshot(to, header, chunks, signal).then(
          () => done(null),
          (error: unknown) => done(asError(error)),
        );
        return () => controller.abort();
      },
      // Events are emitted after the turn, so a listener can neither disturb it nor be called during it.
      leaderChanged: (change) => {
        if (change.leader !== 0) logger?.info('leader changed', { ...change });
        else if (this.#hadLeader) logger?.info('leader lost', { term: change.term, state: change.state });
        this.#hadLeader = change.leader !== 0;
        this.#announce(change);
      },
      confChanged: (change) => queueMicrotask(() => this.emit('conf-change', change)),
      snapshotInstalled: (meta) => {
        logger?.info('snapshot installed', { index: meta.index, term: meta.term });
        queueMicrotask(() => this.emit('snapshot-installed', meta));
      },
      recovered: () => {
        logger?.info('everything that the log had lost is refetched');
        queueMicrotask(() => this.emit('recovered'));
      },
      warn: (text, error) => logger?.warn(text, { error }),
      failed: (error) => {
        logger?.error('the member has failed', { error });
        this.#ticker.stop();
        queueMicrotask(() => {
          if (!this.emit('fatal', error) && logger === undefined) process.emitWarning(error);
        });
        this.#announceEnd();
      },
    };
  }

  #announce(change: LeaderChange): void {
    this.#announcedLeading = change.leader === this.id;
    queueMicrotask(() => this.emit('leader-change', change));
  }

  /** Work that began with this member's leadership must learn that it is over. */
  #announceEnd(): void {
    if (this.#announcedLeading) this.#announce({ leader: 0, term: this.term, state: this.#core.state });
  }

  #callHandler(): CallHandler | null {
    const { onPeerCall } = this.#options;
    if (onPeerCall === null) return null;
    return (from, body, answer) => {
      const called = new Promise<Uint8Array>((resolve) => resolve(onPeerCall(from, body)));
      called.then(
        (result) => {
          if (result instanceof Uint8Array) answer(null, result);
          else answer(`onPeerCall gave ${typeof result}, not bytes`, new Uint8Array(0));
        },
        (error: unknown) => answer(asError(error).message, new Uint8Array(0)),
      );
    };
  }

  async #receiveSnapshot(from: number, header: Uint8Array, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    // The leader makes a new offer only after it has given up the former one, whose stream may never end by itself.
    while (this.#staging !== null && this.#core.wantsSnapshot(from, header)) {
      this.#staging.abandon();
      await this.#staging.result.catch(() => undefined);
    }
    const message = this.#core.snapshotOffered(from, header);
    const snapshot = message.snapshot as SnapshotMeta;
    const meta = { index: snapshot.index, term: snapshot.term, confState: snapshot.confState };
    let staged: StagedSnapshot;
    try {
      this.#staging = new Staging(chunks, (source) => this.#deps.stateMachine.stageSnapshot(meta, source));
      staged = await this.#staging.result;
    } catch (error) {
      this.#core.stagingFailed();
      this.#deps.logger?.warn('receiving a snapshot', { from, error: asError(error) });
      throw error;
    } finally {
      this.#staging = null;
    }
    if (this.#core.snapshotStaged(message, staged)) return;
    throw new RaftNodeError('snapshot-refused', `snapshot at ${meta.index} is not needed any more`);
  }

  async #stop(handOver: boolean): Promise<void> {
    const { log, stateMachine, transport } = this.#deps;
    const { drainTimeoutMs } = this.#options;
    if (handOver && this.isLeader && drainTimeoutMs > 0) await this.#handOver(drainTimeoutMs);
    await this.#drain(drainTimeoutMs, () => handOver && this.#isCutOff());
    this.#core.refuseNew();
    // After a failure nothing more can be flushed.
    await new Promise<void>((resolve) => this.#core.flush(() => resolve()));
    this.#core.halt();
    this.#ticker.stop();
    this.#announceEnd();
    // Listeners run while the state is still open.
    await Promise.resolve();
    const closed = await Promise.allSettled([
      (async () => transport.stop())(),
      stateMachine.close(),
      promisify(log.close).call(log),
    ]);
    for (const outcome of closed) if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** Never rejects: the member stops even without a successor. When a whole cluster stops, there is none to wait for. */
  async #handOver(timeoutMs: number): Promise<void> {
    const { logger } = this.#deps;
    this.#handover = new AbortController();
    if (this.confState.voters.every((id) => id === this.id) || this.#isCutOff()) this.#handover.abort();
    const { signal } = this.#handover;
    await this.transferLeadership('any', { timeoutMs, signal }).catch((error: unknown) => {
      if (signal.aborted) logger?.info('too few voters are connected to hand over leadership', {});
      else logger?.warn('leadership was not handed over', { error: asError(error) });
    });
  }

  /** This member is connected neither to another member that leads, nor to a quorum. */
  #isCutOff(): boolean {
    const reaches = (id: number): boolean => id === this.id || this.#deps.transport.peerStatus(id)?.connected !== false;
    const followsLeader = this.leader !== 0 && this.leader !== this.id && reaches(this.leader);
    return !followsLeader && !hasQuorum(this.confState, reaches);
  }

  /** `isCutOff` ends the wait early: without a quorum, nothing more commits. */
  async #drain(timeoutMs: number, isCutOff: () => boolean): Promise<void> {
    const until = this.#clock.now() + timeoutMs;
    let wasIdle = false;
    while (this.#core.failure === null && this.#clock.now() < until && !isCutOff()) {
      const idle = this.#core.pendingRequests === 0;
      if (idle && wasIdle) return;
      wasIdle = idle;
      await new Promise<void>((resolve) => this.#clock.after(this.#options.heartbeatIntervalMs, resolve));
    }
  }
}

function request<T>(signal: AbortSignal | undefined, begin: (answer: Answer<T>) => Waiter | null): Promise<T> {
  if (signal !== undefined) return abortableRequest(signal, begin);
  return new Promise((resolve, reject) => {
    begin((error, value) => (error === null ? resolve(value as T) : reject(error)));
  });
}

function abortableRequest<T>(signal: AbortSignal, begin: (answer: Answer<T>) => Waiter | null): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(new RaftNodeError('aborted', 'the caller gave up', { cause: signal.reason }));
      return;
    }
    let waiter: Waiter | null = null;
    const onAbort = () => waiter?.end('aborted', 'the caller gave up', signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    waiter = begin((error, value) => {
      signal.removeEventListener('abort', onAbort);
      if (error === null) resolve(value as T);
      else reject(error);
    });
  });
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
