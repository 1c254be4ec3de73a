/**
 * The options of a Raft member, their defaults, and the checks between them. The rest of the package relies on these
 * checks.
 */
import { RaftError } from './raft-error.js';

/** "No limit", for every option that counts bytes or messages. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

/** Describes a log that lost entries which this member may have acknowledged. */
export interface MemberRecovery {
  /** The highest index that the member may have acknowledged. */
  readonly highWaterIndex: number;
  /** The member's term when the data was lost: no earlier acknowledgement has a later term. */
  readonly highWaterTerm: number;
  /** True if the hard state holds the highest term in which this member ever answered, and its vote in that term. */
  readonly voteProven: boolean;
}

export interface RaftOptions {
  /** This member's id: an integer, 1 to 2^53 - 3. Never reused by another member. */
  readonly id: number;
  /**
   * Ticks without a message from the leader after which a follower campaigns; the actual timeout is random in
   * [electionTicks, 2 * electionTicks). Default 10. Must be greater than `heartbeatTicks`; ten times as much is a good
   * choice.
   */
  readonly electionTicks?: number;
  /** Ticks between two heartbeats of a leader. Default 1. */
  readonly heartbeatTicks?: number;
  /**
   * Index of the last entry that the host had applied at the start; entries up to here are not handed out again.
   * Default 0.
   */
  readonly applied?: number;
  /** Bytes (`entrySize`) of entries in one append message; at least one entry is always sent. Default 1 MiB. */
  readonly maxAppendBytes?: number;
  /**
   * Bytes of committed entries that are handed out and not yet applied. Default `maxAppendBytes`. A Ready has at least
   * one entry if one is due.
   */
  readonly maxCommittedBytesPerReady?: number;
  /**
   * Payload bytes that a leader accepts ahead of what is applied; beyond that, proposals are refused with
   * `uncommitted-limit`. This also limits the part of the log in memory. One proposal is always accepted if none is
   * waiting. Default no limit.
   */
  readonly maxUncommittedBytes?: number;
  /** Append messages on their way to one peer. Default 256. This limits how much a follower has to write at a time. */
  readonly maxInflightMessages?: number;
  /** Payload bytes on their way to one peer. Default no limit. At least `maxAppendBytes`. */
  readonly maxInflightBytes?: number;
  /** Bytes that a learner may be sent to catch up before `allowCatchUp` raises the limit. Default no limit. */
  readonly firstCatchUpBytes?: number;
  /** Read requests that a leader holds until they are confirmed; further requests are dropped. Default 65536. */
  readonly maxPendingReads?: number;
  /**
   * A leader steps down if no quorum answers for an election timeout, and a member with an active
   * leader ignores candidates. Dissertation, section 6.2. Default false.
   */
  readonly checkQuorum?: boolean;
  /** Ask the voters whether an election could be won before starting one. Dissertation, section 9.6. Default false. */
  readonly preVote?: boolean;
  /**
   * `safe` confirms leadership by a round of heartbeats for each batch of reads. `lease-based` trusts the clocks and
   * needs `checkQuorum`; it cannot be combined with `crashFailover`, which ends a lease early. Default `safe`.
   */
  readonly readOnly?: 'safe' | 'lease-based';
  /** A follower refuses proposals instead of forwarding them to the leader. Default false. */
  readonly disableProposalForwarding?: boolean;
  /** Config changes enter the log unchecked; for hosts that check them when they apply them. Default false. */
  readonly disableConfChangeValidation?: boolean;
  /** A leader that is removed or demoted becomes a follower when it applies the change. Default false. */
  readonly stepDownOnRemoval?: boolean;
  /** Storage work is sent as messages to the host's own threads, and there is no `advance()`. Default false. */
  readonly asyncStorageWrites?: boolean;
  /** Config changes are refused until the leader has committed an entry of its own term. Default false. */
  readonly requireOwnTermCommit?: boolean;
  /** A leader stamps its messages with a replication session, and drops answers of another session. Default false. */
  readonly replicationSessions?: boolean;
  /**
   * A forwarded proposal is stamped with the term, and a leader refuses one of another term. So the forwarding member
   * knows that the proposal cannot be appended later. Default false.
   */
  readonly proposalTerms?: boolean;
  /**
   * A follower's read request carries its term, and counts as its confirmation of the leader. If the two are a quorum,
   * the read needs no round of heartbeats. Default false.
   */
  readonly readTerms?: boolean;
  /** A follower does not answer an append that only advances its commit index. Default false. */
  readonly quietCommits?: boolean;
  /**
   * What this member's log lost: the member counts in no quorum until it has refetched it and `endRecovery` is called.
   * Needs `replicationSessions` on every member. Default null: nothing is lost.
   */
  readonly recovering?: MemberRecovery | null;
  /**
   * The host has no state, and the log does not go back to index 1. Nothing is applied until a snapshot is installed;
   * see `restoreState`. `applied` must be 0. Default false.
   */
  readonly stateLost?: boolean;
  /** Pre-vote at once if the leader is reported dead. Needs `preVote` and `checkQuorum`. Default false. */
  readonly crashFailover?: boolean;
  /**
   * An election waits for votes that are being stored, however slow the disks are, and pre-votes wait for no disk. Needs
   * `preVote`. Default false.
   */
  readonly patientElections?: boolean;
  /**
   * A leader whose disk stalls for an election timeout transfers leadership to a voter whose disk does not. Default
   * false.
   */
  readonly stalledLeaderHandover?: boolean;
}

/** The options with defaults filled in. */
export type ResolvedRaftOptions = Required<RaftOptions>;

/** Fills in defaults and checks ranges and relations. Throws `RaftError` (`invalid-option`) that names the field. */
export function resolveOptions(options: RaftOptions): ResolvedRaftOptions {
  const maxAppendBytes = options.maxAppendBytes ?? 1_048_576;
  const resolved: ResolvedRaftOptions = {
    id: options.id,
    electionTicks: options.electionTicks ?? 10,
    heartbeatTicks: options.heartbeatTicks ?? 1,
    applied: options.applied ?? 0,
    maxAppendBytes,
    maxCommittedBytesPerReady: options.maxCommittedBytesPerReady ?? Math.max(1, maxAppendBytes),
    maxUncommittedBytes: options.maxUncommittedBytes ?? NO_LIMIT,
    maxInflightMessages: options.maxInflightMessages ?? 256,
    maxInflightBytes: options.maxInflightBytes ?? NO_LIMIT,
    firstCatchUpBytes: options.firstCatchUpBytes ?? NO_LIMIT,
    maxPendingReads: options.maxPendingReads ?? 65_536,
    checkQuorum: options.checkQuorum ?? false,
    preVote: options.preVote ?? false,
    readOnly: options.readOnly ?? 'safe',
    disableProposalForwarding: options.disableProposalForwarding ?? false,
    disableConfChangeValidation: options.disableConfChangeValidation ?? false,
    stepDownOnRemoval: options.stepDownOnRemoval ?? false,
    asyncStorageWrites: options.asyncStorageWrites ?? false,
    requireOwnTermCommit: options.requireOwnTermCommit ?? false,
    replicationSessions: options.replicationSessions ?? false,
    proposalTerms: options.proposalTerms ?? false,
    readTerms: options.readTerms ?? false,
    quietCommits: options.quietCommits ?? false,
    recovering: options.recovering ?? null,
    stateLost: options.stateLost ?? false,
    crashFailover: options.crashFailover ?? false,
    patientElections: options.patientElections ?? false,
    stalledLeaderHandover: options.stalledLeaderHandover ?? false,
  };
  checkRanges(resolved);
  checkRelations(resolved);
  return resolved;
}

function checkRanges(options: ResolvedRaftOptions): void {
  // The two largest safe integers are the addresses of the local storage threads.
  integer(options, 'id', 1, Number.MAX_SAFE_INTEGER - 2);
  integer(options, 'heartbeatTicks', 1, 1_000_000);
  integer(options, 'electionTicks', 2, 1_000_000);
  integer(options, 'applied', 0, NO_LIMIT);
  integer(options, 'maxAppendBytes', 0, NO_LIMIT);
  integer(options, 'maxCommittedBytesPerReady', 1, NO_LIMIT);
  integer(options, 'maxUncommittedBytes', 1, NO_LIMIT);
  integer(options, 'maxInflightMessages', 1, NO_LIMIT);
  integer(options, 'maxInflightBytes', 1, NO_LIMIT);
  integer(options, 'firstCatchUpBytes', 0, NO_LIMIT);
  integer(options, 'maxPendingReads', 1, NO_LIMIT);
  if (options.readOnly !== 'safe' && options.readOnly !== 'lease-based') {
    refuse(`readOnly is ${String(options.readOnly)}; it must be safe or lease-based`);
  }
}

function checkRelations(options: ResolvedRaftOptions): void {
  if (options.electionTicks <= options.heartbeatTicks) {
    refuse(
      `electionTicks is ${options.electionTicks}; it must be greater than heartbeatTicks, ${options.heartbeatTicks}`,
    );
  }
  if (options.maxInflightBytes < options.maxAppendBytes) {
    refuse(
      `maxInflightBytes is ${options.maxInflightBytes}; it must be at least maxAppendBytes, ${options.maxAppendBytes}`,
    );
  }
  if (options.readOnly === 'lease-based') {
    if (!options.checkQuorum) refuse('readOnly is lease-based; it needs checkQuorum');
    if (options.crashFailover)
      refuse('readOnly is lease-based; crashFailover ends leases early, so choose one of them');
  }
  if (options.stateLost && options.applied > 0) refuse(`stateLost is set; applied is ${options.applied}, not 0`);
  const { recovering } = options;
  if (recovering !== null) {
    if (!options.replicationSessions) refuse('recovering is set; it needs replicationSessions');
    const { highWaterIndex, highWaterTerm } = recovering;
    if (!isIndex(highWaterIndex) || !isIndex(highWaterTerm)) {
      refuse(`recovering is up to index ${highWaterIndex} in term ${highWaterTerm}; both must be integers from 0`);
    }
  }
  if (options.patientElections && !options.preVote) refuse('patientElections is on; it needs preVote');
  if (options.crashFailover && !(options.preVote && options.checkQuorum)) {
    refuse('crashFailover is on; it needs preVote and checkQuorum');
  }
}

function isIndex(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

function integer(options: ResolvedRaftOptions, field: keyof ResolvedRaftOptions, min: number, max: number): void {
  const value = options[field];
  if (!Number.isSafeInteger(value) || (value as number) < min || (value as number) > max) {
    refuse(`${field} is ${String(value)}; it must be an integer from ${min} to ${max}`);
  }
}

function refuse(text: string): never {
  throw new RaftError('invalid-option', text);
}
