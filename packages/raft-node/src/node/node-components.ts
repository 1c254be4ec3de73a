/**
 * Creates the components of a member's decision logic, and connects them. Nothing is decided here.
 */

import { type ConfChange, type ConfState, type Entry, isMember, type Message, RawNode } from '@understudy/raft-core';
import { type ResolvedOptions, toTicks } from '../contracts/options.js';
import type { RaftLog } from '../contracts/raft-log.js';
import type { StateMachine } from '../contracts/state-machine.js';
import { CopyPriorities } from '../learners/copy-priorities.js';
import { LearnerLimiter } from '../learners/learner-limiter.js';
import { Applier } from '../log/applier.js';
import { CoreLogReader } from '../log/core-log-reader.js';
import { LogCompaction } from '../log/log-compaction.js';
import { LogRetention } from '../log/log-retention.js';
import { LogWriter } from '../log/log-writer.js';
import { RecoveryTracker } from '../log/recovery-tracker.js';
import { UnappliedEntries } from '../log/unapplied-entries.js';
import { LeaderRequests } from '../requests/leader-requests.js';
import type { CallHandler } from '../requests/peer-calls.js';
import { PendingProposals } from '../requests/pending-proposals.js';
import { PendingReads } from '../requests/pending-reads.js';
import { TimerWheel } from '../requests/timer-wheel.js';
import { DelegatedSender } from '../snapshots/delegated-sender.js';
import { SnapshotDelegation } from '../snapshots/snapshot-delegation.js';
import { SnapshotReceiver } from '../snapshots/snapshot-receiver.js';
import { SnapshotSender } from '../snapshots/snapshot-sender.js';
import { sendFrame } from '../wire/outbox.js';
import { CommitLag } from './commit-lag.js';
import { MemberFaults } from './member-faults.js';
import type { NodeEffects } from './node-effects.js';
import { PeerTraffic } from './peer-traffic.js';
import { coreOptions } from './raft-core-options.js';
import type { StartState } from './start-state.js';

export interface NodeCoreDeps<Result, Local> {
  readonly log: RaftLog;
  readonly stateMachine: StateMachine<Result, Local>;
  readonly effects: NodeEffects;
  /** A uniform integer in [0, exclusiveMax). */
  readonly random: (exclusiveMax: number) => number;
  /** Milliseconds, monotonic: bounds the time spent applying in one turn, and paces learners; decides nothing else. */
  readonly now: () => number;
  /** From `prepareStart`. */
  readonly start: StartState;
  readonly callHandler: CallHandler | null;
}

/** The callbacks of the components to the member. */
export interface ComponentHooks {
  /** Something came in: `work` takes it, a turn follows. */
  input(work: () => void): void;
  wake(): void;
  fail(what: string, cause: Error): void;
  onStorageDone(message: Message): void;
  onApplied(index: number, entries: number, bytes: number): void;
  onConfApplied(entry: Entry, change: ConfChange | null, refused: string | null, confState: ConfState): void;
  quiesce(callback: () => void): void;
  onInstalled(message: Message): void;
}

export interface NodeComponents<Result, Local> {
  readonly raw: RawNode;
  /** Also counts the ticks. */
  readonly wheel: TimerWheel;
  readonly proposals: PendingProposals<Result, Local>;
  readonly reads: PendingReads;
  readonly requests: LeaderRequests;
  readonly traffic: PeerTraffic;
  readonly faults: MemberFaults;
  readonly writer: LogWriter;
  readonly applier: Applier<Result, Local>;
  readonly unapplied: UnappliedEntries;
  readonly compaction: LogCompaction;
  readonly sender: SnapshotSender;
  readonly receiver: SnapshotReceiver;
  readonly recovery: RecoveryTracker;
  readonly priorities: CopyPriorities;
  readonly learners: LearnerLimiter;
  readonly delegation: SnapshotDelegation;
  readonly delegatedSender: DelegatedSender;
}

/** The longest outage of a source that its snapshot survives. */
const MAX_OUTAGE_MS = 60_000;
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

export function createComponents<Result, Local>(
  deps: NodeCoreDeps<Result, Local>,
  options: ResolvedOptions,
  hooks: ComponentHooks,
): NodeComponents<Result, Local> {
  const { log, stateMachine, effects, start, random } = deps;
  const self = options.id;
  const run = random(2 ** 32);
  const wheel = new TimerWheel();
  const leaderWaitTicks = toTicks(options, options.leaderWaitMs);
  const proposals = new PendingProposals<Result, Local>(self, run, wheel, { ...options, leaderWaitTicks });
  const retryTicks = toTicks(options, options.readRetryMs);
  const reads = new PendingReads(run, wheel, { ...options, retryTicks, leaderWaitTicks });
  const sender = new SnapshotSender(
    {
      self,
      stateMachine,
      firstIndex: () => log.firstIndex(),
      spendOnLearner: (bytes, to) => learners.spendOn(to, bytes),
      isUrgent: (id) => priorities.isUrgent(id),
      delegate: options.learnerSource === 'voter' ? (...request) => delegation.ask(...request) : null,
      confState: () => applier.confState,
      stream: (to, header, snapshot, done, pace) => effects.streamSnapshot(to, header, snapshot, done, pace),
      report: (to, outcome) => hooks.input(() => raw.reportSnapshot(to, outcome)),
      sent: (to) => retention.snapshotSent(to),
      warn: (text, error) => effects.warn(text, error),
    },
    { ...options, keepTicks: toTicks(options, options.snapshotKeepMs) },
  );
  const storage = new CoreLogReader({
    log,
    hardState: start.hardState,
    confState: start.applied.confState,
    snapshot: (to) => sender.offer(to),
    fetched: () => hooks.input(() => raw.entriesFetched()),
    discard: (index, cause, done) => {
      effects.warn(`the log cannot be read from entry ${index} on; it is compacted if that entry is applied`, cause);
      compaction.discard(index, done);
    },
    fail: (error) => hooks.fail('reading the log failed', error),
  });
  const raw = new RawNode({ storage, random }, coreOptions(options, start));
  const applier: Applier<Result, Local> = new Applier(
    {
      log,
      stateMachine,
      proposals,
      ensureCommitSynced: (index) => writer.ensureCommitSynced(index),
      applyConfChange: (change) => raw.applyConfChange(change),
      validateConfChange: options.validateConfChange,
      now: deps.now,
    },
    options,
    {
      onMessageApplied: (message) => hooks.onStorageDone(message),
      onApplied: (index, entries, bytes) => hooks.onApplied(index, entries, bytes),
      onConfApplied: (entry, change, refused, conf) => hooks.onConfApplied(entry, change, refused, conf),
      onTermApplied: (term) => proposals.termApplied(term),
    },
    start.applied,
  );
  const faults = new MemberFaults(self, raw, new CommitLag(toTicks(options, options.electionTimeoutMs)), (peer) =>
    sender.faultEnded(peer),
  );
  const traffic = new PeerTraffic(
    {
      self,
      raw,
      wheel,
      faults,
      proposals,
      run,
      callHandler: deps.callHandler,
      isLeaving: (id) => requests.isLeaving(id) || !staysMember(applier.confState, id),
      delegationHandler: {
        onRequest: (from, ask) => delegatedSender.onRequest(from, ask),
        onStatus: (from, status) => delegation.onStatus(from, status),
        onCancel: (from, id) => delegatedSender.onCancel(from, id),
        onRate: (from, id, bytesPerSecond) => delegatedSender.onRate(from, id, bytesPerSecond),
      },
      send: (to, lane, parts) => sendFrame(effects, to, lane, parts),
      sendHeldSoon: () => effects.sendHeldSoon(),
      warn: (text, error) => effects.warn(text, error),
      wake: () => hooks.wake(),
    },
    { ...options, liveTicks: toTicks(options, options.electionTimeoutMs) },
  );
  const receiver = new SnapshotReceiver({
    self,
    log,
    stateMachine,
    term: () => raw.term,
    commit: () => raw.commitIndex,
    stateLost: () => raw.status().stateLost,
    restoreState: (meta) => hooks.input(() => raw.restoreState(meta)),
    answer: (message) => hooks.input(() => raw.step(message)),
    quiesce: (callback) => hooks.quiesce(callback),
    installed: (message) => hooks.onInstalled(message),
    fail: (error) => hooks.fail('installing a snapshot failed', error),
  });
  const writer = new LogWriter(log, start.hardState, {
    onDurable: (message) => hooks.onStorageDone(message),
    onInstall: (message, write, done) => receiver.install(message, write, done),
    onCommitSynced: () => hooks.wake(),
    onLogFailure: (error) => hooks.fail('writing the log failed', error),
  });
  const requests: LeaderRequests = new LeaderRequests({
    self,
    raw,
    wheel,
    isLive: (peer) => traffic.isLive(peer),
    silence: (peer) => traffic.silence(peer),
    hasFault: (peer) => faults.of(peer) !== 0,
    appliedTerm: () => applier.appliedTerm,
  });
  const retention: LogRetention = new LogRetention(
    { raw, isLive: (id) => traffic.isLive(id), waitingSnapshot: () => sender.waitingFrom },
    options.keepEntries,
  );
  const compaction = new LogCompaction(
    {
      log,
      stateMachine,
      heldFrom: () => retention.heldFrom(),
      snapshotBytes: () => sender.lastBytes,
      freeBytes: options.freeBytes ?? (() => Number.POSITIVE_INFINITY),
      fail: (error) => hooks.fail('flushing the state or compacting the log failed', error),
    },
    { ...options, flushTicks: toTicks(options, options.flushIntervalMs), flushPhase: flushPhaseOf(self) },
  );
  const electionTicks = toTicks(options, options.electionTimeoutMs);
  const priorities: CopyPriorities = new CopyPriorities(
    { raw, learners: () => applier.confState.learners, isLive: (id) => traffic.isLive(id) },
    { ...options, electionTicks },
  );
  const delegation: SnapshotDelegation = new SnapshotDelegation(
    {
      self,
      raw,
      run,
      isLive: (id) => traffic.isLive(id),
      isMember: (id) => isMember(applier.confState, id),
      rate: () => learners.rate,
      shareOf: (id) => priorities.shareOf(id),
      send: (to, message) => traffic.sendDelegation(to, message),
    },
    { silenceTicks: 2 * electionTicks, outageTicks: toTicks(options, MAX_OUTAGE_MS) },
  );
  const delegatedSender = new DelegatedSender({
    self,
    raw,
    stateMachine,
    applied: () => applier.applied,
    confState: () => applier.confState,
    send: (to, message) => traffic.sendDelegation(to, message),
    stream: (to, header, snapshot, done, pace) => effects.streamSnapshot(to, header, snapshot, done, pace),
    spend: (bytes) => learners.spend(bytes),
    pace: (bytesPerSecond) => learners.follow(bytesPerSecond),
  });
  const learners: LearnerLimiter = new LearnerLimiter(
    {
      raw,
      learners: () => applier.confState.learners,
      isSending: () => sender.feedsLearners,
      shareOf: (id) => priorities.shareOf(id),
      isLive: (id) => traffic.isLive(id),
      now: deps.now,
    },
    options,
  );
  const recovery = new RecoveryTracker(
    {
      self,
      raw,
      log,
      input: (work) => hooks.input(work),
      recovered: () => effects.recovered(),
      fail: (what, cause) => hooks.fail(what, cause),
    },
    2 * toTicks(options, options.electionTimeoutMs),
  );
  return {
    raw,
    wheel,
    proposals,
    reads,
    requests,
    traffic,
    faults,
    writer,
    applier,
    unapplied: new UnappliedEntries(),
    compaction,
    sender,
    receiver,
    recovery,
    priorities,
    learners,
    delegation,
    delegatedSender,
  };
}

/** Far apart for ids that follow each other as well as for random ones. */
function flushPhaseOf(id: number): number {
  return ((id % 1_000) * GOLDEN_RATIO) % 1;
}

/** False for a voter that only the outgoing half of a joint configuration has: leaving that configuration removes it. */
function staysMember({ voters, learners, learnersNext }: ConfState, id: number): boolean {
  return voters.includes(id) || learners.includes(id) || learnersNext.includes(id);
}
