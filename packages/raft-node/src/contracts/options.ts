/**
 * The options of a node: meaning, unit, default, and how to choose. `resolveOptions` fills in defaults and refuses what
 * is out of range, by name.
 */
import type { ConfChange, ConfState } from '@understudy/raft-core';
import { RaftNodeError } from './errors.js';

export interface BootstrapMember {
  readonly id: number;
  /** The host's own bytes about the member, as in `ConfChange.context`; the same on every bootstrap member. */
  readonly context?: Uint8Array;
}

/** How a member behaves. Times are in milliseconds, sizes in bytes. */
export interface RaftNodeOptions {
  /** This member's id: a positive safe integer that no other member has or ever had. */
  readonly id: number;

  /**
   * The first members of a new cluster, all voters; every one of them must be started with the same list in the same
   * order. Used only while log and state are empty. Without it an empty node waits until a leader contacts it.
   */
  readonly bootstrap?: { readonly members: readonly BootstrapMember[] };

  /** Milliseconds between a leader's heartbeats, and the length of a tick. Default 100. About the round trip, at least. */
  readonly heartbeatIntervalMs?: number;
  /** Silence after which a follower campaigns, ms. Default 1,000; at least 5 heartbeat intervals, 10 is usual. */
  readonly electionTimeoutMs?: number;

  /** Default: etcd's 5 s and two election timeouts, at least 7,000. After it a proposal's outcome is unknown. */
  readonly proposalTimeoutMs?: number;
  /**
   * How long a proposal waits for a leader that accepts it, each time that it needs one, ms; then it is refused.
   * Reads wait until the leader has been gone for this long. Default: two election timeouts. 0: nothing waits.
   */
  readonly leaderWaitMs?: number;
  /** Default: 5 s and two election timeouts, at least 7,000. */
  readonly readTimeoutMs?: number;
  /** A read request without an answer is sent again after this long, ms; a late answer still counts. Default 500. */
  readonly readRetryMs?: number;
  /** Largest proposal, bytes. Default 2 MiB. With `maxAppendBytes` at most 16 MiB: they share a frame. */
  readonly maxProposalBytes?: number;
  /** Proposals of this member that wait for their result. Default 16,384; further ones are refused as `overloaded`. */
  readonly maxPendingProposals?: number;
  /** Bytes of the proposals that wait. Default 64 MiB. */
  readonly maxPendingProposalBytes?: number;
  /** Reads that wait for a read barrier. Default 65,536. */
  readonly maxPendingReads?: number;

  /** Bytes of entries in one append message. Default 512 KiB. Larger: fewer messages in catch-up, longer frames. */
  readonly maxAppendBytes?: number;
  /** Append messages on their way to one peer. Default 256. */
  readonly maxInflightMessages?: number;
  /** Bytes of the append messages on their way to one peer. Default 16 MiB; at least `maxAppendBytes`. */
  readonly maxInflightBytes?: number;
  /** Bytes of uncommitted entries at which a leader refuses further proposals. Default 64 MiB. */
  readonly maxUncommittedBytes?: number;

  /**
   * Entries applied in one event-loop turn; the rest waits for the next, so that heartbeats are not delayed. Default
   * 1,024.
   */
  readonly applyTurnEntries?: number;
  /** Bytes of entries applied in one turn. Default 4 MiB. */
  readonly applyTurnBytes?: number;
  /** Time spent applying in one turn, ms. Default 20; well below `heartbeatIntervalMs`. */
  readonly applyTurnMs?: number;
  /**
   * Whether `apply` may keep or change a command's data, which is then a copy. Default true. False saves the copy: the
   * bytes are the log's own, and must only be read.
   */
  readonly applyKeepsData?: boolean;

  /** The state is flushed after this many applied entries. Default 10,000; at most `snapshotEntries`. */
  readonly flushEntries?: number;
  /** The state is also flushed after this many bytes of applied entries. Default 16 MiB. */
  readonly flushBytes?: number;
  /**
   * The state is also flushed this long after an unflushed entry was applied, ms. Default 5,000. Longer: less writing,
   * a longer replay at start.
   */
  readonly flushIntervalMs?: number;
  /** The log is compacted when it is this much longer than `keepEntries`. Default 10,000. */
  readonly snapshotEntries?: number;
  /**
   * The log is also compacted when its applied entries take more than this, in bytes; half of that is then kept, if
   * that is less than `keepEntries`. Default 256 MiB.
   */
  readonly maxLogBytes?: number;
  /**
   * Entries kept behind the flushed state, so that a peer that was away for a short time needs no snapshot. Default
   * 5,000.
   */
  readonly keepEntries?: number;
  /**
   * Bytes of log that are kept beyond those two limits for peers that catch up: from their snapshot on, until they
   * follow. If the snapshot is larger, its size is the limit. Beyond it, the peer is sent another snapshot. Default 256
   * MiB.
   */
  readonly maxHeldBytes?: number;
  /**
   * Returns the free bytes of the log's volume; called after each flush. Of those and its own, the log then takes at most
   * a quarter, and half for peers that catch up, though never less than 4 and 8 MiB. Absent: the volume sets no limit.
   */
  readonly freeBytes?: () => number;
  /** Snapshots sent at a time, to all peers together. Default 2. */
  readonly maxSnapshotStreams?: number;
  /**
   * Who sends learners their snapshots: the leader, or a voter that is in sync, to take work off the leader. If that
   * fails, the leader sends them. Default `leader`. With `voter`, voters must be able to reach learners too.
   */
  readonly learnerSource?: 'leader' | 'voter';
  /**
   * Snapshots sent to learners at a time, out of `maxSnapshotStreams`; other learners wait, so that one of them is
   * ready soon. Default 1. A learner that `prioritizeLearners` names waits for neither limit.
   */
  readonly maxLearnerSnapshots?: number;
  /**
   * Highest rate of snapshots and catch-up to all learners together, bytes a second, while commits are as fast as
   * without them. Default 256 MiB. Choose what the network has to spare.
   */
  readonly learnerBytesPerSecond?: number;
  /**
   * The lowest rate, used while commits are slower. Default 1 MiB, or `learnerBytesPerSecond` if that is less. At least
   * 64 KiB.
   */
  readonly learnerMinBytesPerSecond?: number;
  /**
   * A commit that takes longer than this counts as slow, whatever is usual, ms. Default: half an election timeout. Choose
   * more than the disks and the network take by themselves.
   */
  readonly learnerCommitLatencyMs?: number;
  /** An opened snapshot is kept this long for the next peer that needs one, ms. Default 10,000. */
  readonly snapshotKeepMs?: number;

  /**
   * If a peer's process ends while it leads, another leader is elected without waiting for the election timeout. The
   * same happens if a quorum connects and has no leader. Default true.
   */
  readonly crashFailover?: boolean;
  /**
   * A leader that falls silent is replaced after half the election timeout, but at least five heartbeats, if neither it
   * nor the followers were late in the last 300 election timeouts. Needs `crashFailover`. Default false.
   */
  readonly earlyFailover?: boolean;
  /** A leader whose disk stalls transfers leadership. Default true. */
  readonly stalledLeaderHandover?: boolean;

  /**
   * Called on every member just before a committed change takes effect. If it returns a reason, every member refuses
   * the change, so it must be deterministic: it may use only its arguments and applied state.
   */
  readonly validateConfChange?: (change: ConfChange, confState: ConfState) => string | null;

  /** Answers a peer's `callPeer`. Absent: such calls fail. */
  readonly onPeerCall?: (from: number, body: Uint8Array) => Promise<Uint8Array>;
  /** Default: 3 s and two election timeouts, at least 5,000. */
  readonly peerCallTimeoutMs?: number;
  /** Largest body of a call or of its answer, bytes. Default 1 MiB, at most 16 MiB. */
  readonly maxPeerCallBytes?: number;
  /** Calls that wait for an answer, and calls being answered. Default 1,024. */
  readonly maxPendingPeerCalls?: number;

  /**
   * `stop` waits at most this long for the transfer of leadership, and again for pending proposals, ms. Default: two
   * election timeouts.
   */
  readonly drainTimeoutMs?: number;
}

type Defaulted = Required<
  Omit<RaftNodeOptions, 'bootstrap' | 'validateConfChange' | 'onPeerCall' | 'freeBytes' | 'earlyFailover'>
>;

export interface ResolvedOptions extends Defaulted {
  readonly bootstrap: RaftNodeOptions['bootstrap'] | null;
  readonly validateConfChange: ((change: ConfChange, confState: ConfState) => string | null) | null;
  readonly onPeerCall: ((from: number, body: Uint8Array) => Promise<Uint8Array>) | null;
  readonly freeBytes?: (() => number) | null;
  readonly earlyFailover?: boolean;
}

const KIB = 1024;
const MIB = 1024 * KIB;

export function resolveOptions(options: RaftNodeOptions): ResolvedOptions {
  const electionTimeoutMs = options.electionTimeoutMs ?? 1_000;
  const failoverMs = 2 * Math.max(electionTimeoutMs, 1_000);
  const snapshotEntries = options.snapshotEntries ?? 10_000;
  const maxAppendBytes = options.maxAppendBytes ?? 512 * KIB;
  const learnerBytesPerSecond = options.learnerBytesPerSecond ?? 256 * MIB;
  const resolved: ResolvedOptions = {
    id: options.id,
    bootstrap: options.bootstrap ?? null,
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? 100,
    electionTimeoutMs,
    proposalTimeoutMs: options.proposalTimeoutMs ?? 5_000 + failoverMs,
    leaderWaitMs: options.leaderWaitMs ?? 2 * electionTimeoutMs,
    readTimeoutMs: options.readTimeoutMs ?? 5_000 + failoverMs,
    readRetryMs: options.readRetryMs ?? 500,
    maxProposalBytes: options.maxProposalBytes ?? 2 * MIB,
    maxPendingProposals: options.maxPendingProposals ?? 16_384,
    maxPendingProposalBytes: options.maxPendingProposalBytes ?? 64 * MIB,
    maxPendingReads: options.maxPendingReads ?? 65_536,
    maxAppendBytes,
    maxInflightMessages: options.maxInflightMessages ?? 256,
    maxInflightBytes: options.maxInflightBytes ?? Math.max(16 * MIB, maxAppendBytes),
    maxUncommittedBytes: options.maxUncommittedBytes ?? 64 * MIB,
    applyTurnEntries: options.applyTurnEntries ?? 1_024,
    applyTurnBytes: options.applyTurnBytes ?? 4 * MIB,
    applyTurnMs: options.applyTurnMs ?? 20,
    applyKeepsData: options.applyKeepsData ?? true,
    flushEntries: options.flushEntries ?? Math.min(10_000, snapshotEntries),
    flushBytes: options.flushBytes ?? 16 * MIB,
    flushIntervalMs: options.flushIntervalMs ?? 5_000,
    snapshotEntries,
    keepEntries: options.keepEntries ?? 5_000,
    maxLogBytes: options.maxLogBytes ?? 256 * MIB,
    maxHeldBytes: options.maxHeldBytes ?? 256 * MIB,
    freeBytes: options.freeBytes ?? null,
    maxSnapshotStreams: options.maxSnapshotStreams ?? 2,
    learnerSource: options.learnerSource ?? 'leader',
    maxLearnerSnapshots: options.maxLearnerSnapshots ?? 1,
    learnerBytesPerSecond,
    learnerMinBytesPerSecond: options.learnerMinBytesPerSecond ?? Math.min(MIB, learnerBytesPerSecond),
    learnerCommitLatencyMs: options.learnerCommitLatencyMs ?? Math.ceil(electionTimeoutMs / 2),
    snapshotKeepMs: options.snapshotKeepMs ?? 10_000,
    crashFailover: options.crashFailover ?? true,
    earlyFailover: options.earlyFailover ?? false,
    stalledLeaderHandover: options.stalledLeaderHandover ?? true,
    validateConfChange: options.validateConfChange ?? null,
    onPeerCall: options.onPeerCall ?? null,
    peerCallTimeoutMs: options.peerCallTimeoutMs ?? 3_000 + failoverMs,
    maxPeerCallBytes: options.maxPeerCallBytes ?? MIB,
    maxPendingPeerCalls: options.maxPendingPeerCalls ?? 1_024,
    drainTimeoutMs: options.drainTimeoutMs ?? 2 * electionTimeoutMs,
  };
  checkRanges(resolved);
  checkRelations(resolved);
  return resolved;
}

/** The largest message; a transport must accept frames of this size, see `Transport.send`. */
const MAX_MESSAGE_BYTES = 16 * MIB;

/** Rounded up, so that no timeout ends early. */
export function toTicks(options: Pick<ResolvedOptions, 'heartbeatIntervalMs'>, ms: number): number {
  return Math.ceil(ms / options.heartbeatIntervalMs);
}

const FLAGS: ReadonlySet<string> = new Set([
  'applyKeepsData',
  'crashFailover',
  'earlyFailover',
  'stalledLeaderHandover',
]);
const CALLBACKS: ReadonlySet<string> = new Set(['validateConfChange', 'onPeerCall', 'freeBytes']);
/** Checked by itself; every other field is a number. */
const OTHERS: ReadonlySet<string> = new Set(['bootstrap', 'learnerSource']);
/** Fields that may be 0; every other number is at least 1. */
const MAY_BE_ZERO: ReadonlySet<string> = new Set(['keepEntries', 'snapshotKeepMs', 'drainTimeoutMs', 'leaderWaitMs']);

function checkRanges(options: ResolvedOptions): void {
  for (const [field, value] of Object.entries(options)) {
    if (OTHERS.has(field)) continue;
    const least = MAY_BE_ZERO.has(field) ? 0 : 1;
    if (FLAGS.has(field)) {
      if (typeof value !== 'boolean') refuse(field, `is ${String(value)}, neither true nor false`);
    } else if (CALLBACKS.has(field)) {
      if (value !== null && typeof value !== 'function') refuse(field, `is of type ${typeof value}, not a function`);
    } else if (!Number.isSafeInteger(value) || value < least)
      refuse(
        field,
        `is ${typeof value === 'number' ? value : `of type ${typeof value}`}, not an integer of at least ${least}`,
      );
  }
}

function checkRelations(options: ResolvedOptions): void {
  if (options.electionTimeoutMs < 5 * options.heartbeatIntervalMs) {
    refuse(
      'electionTimeoutMs',
      `is ${options.electionTimeoutMs}, below 5 times heartbeatIntervalMs (${options.heartbeatIntervalMs})`,
    );
  }
  if (options.earlyFailover && !options.crashFailover) refuse('earlyFailover', 'is on, and needs crashFailover');
  const message = options.maxAppendBytes + options.maxProposalBytes;
  if (message > MAX_MESSAGE_BYTES) {
    refuse('maxAppendBytes', `and maxProposalBytes are ${message} together, above ${MAX_MESSAGE_BYTES}`);
  }
  if (options.maxPeerCallBytes > MAX_MESSAGE_BYTES) {
    refuse('maxPeerCallBytes', `is ${options.maxPeerCallBytes}, above ${MAX_MESSAGE_BYTES}`);
  }
  if (options.maxInflightBytes < options.maxAppendBytes) {
    refuse('maxInflightBytes', `is ${options.maxInflightBytes}, below maxAppendBytes (${options.maxAppendBytes})`);
  }
  if (options.maxUncommittedBytes < options.maxProposalBytes) {
    refuse(
      'maxUncommittedBytes',
      `is ${options.maxUncommittedBytes}, below maxProposalBytes (${options.maxProposalBytes})`,
    );
  }
  if (options.maxPendingProposalBytes < options.maxProposalBytes) {
    refuse(
      'maxPendingProposalBytes',
      `is ${options.maxPendingProposalBytes}, below maxProposalBytes (${options.maxProposalBytes})`,
    );
  }
  if (options.flushEntries > options.snapshotEntries) {
    refuse('flushEntries', `is ${options.flushEntries}, above snapshotEntries (${options.snapshotEntries})`);
  }
  if (options.learnerSource !== 'leader' && options.learnerSource !== 'voter') {
    refuse('learnerSource', `is ${String(options.learnerSource)}, neither leader nor voter`);
  }
  if (options.learnerMinBytesPerSecond > options.learnerBytesPerSecond) {
    refuse(
      'learnerMinBytesPerSecond',
      `is ${options.learnerMinBytesPerSecond}, above learnerBytesPerSecond (${options.learnerBytesPerSecond})`,
    );
  }
  if (options.learnerMinBytesPerSecond < 64 * KIB) {
    refuse('learnerMinBytesPerSecond', `is ${options.learnerMinBytesPerSecond}, below ${64 * KIB}`);
  }
  const members = options.bootstrap?.members;
  if (!members) return;
  const ids = new Set(members.map((member) => member.id));
  if (members.length === 0) refuse('bootstrap.members', 'is empty');
  if (ids.size !== members.length) refuse('bootstrap.members', 'names a member twice');
  for (const id of ids) {
    if (!Number.isSafeInteger(id) || id < 1) refuse('bootstrap.members', `has id ${id}, not a positive safe integer`);
  }
  if (!ids.has(options.id)) refuse('bootstrap.members', `lacks this member, ${options.id}`);
}

function refuse(field: string, why: string): never {
  throw new RaftNodeError('invalid-options', `option ${field} ${why}`);
}
