/**
 * A member that lost entries which it may have acknowledged. Until it has refetched them it counts in no quorum. It
 * does not vote or campaign. Its answers carry the number of this recovery, so that a leader ignores its earlier
 * acknowledgements and begins a new replication session with it.
 *
 * The recovery ends in one of two ways. Either a leader, confirmed after the recovery began by a quorum without this
 * member, has reported the commit index, and the durable log here reaches both that index and the highest one that was
 * acknowledged. Or the log reaches an entry of a later term than those acknowledgements: what the leader of that term
 * did not have was never committed, and never will be.
 *
 * If the vote is not proven, the member never counts again under this id: a vote from before the loss may still be on
 * its way.
 */
import { noteRecovery } from './answers.js';
import { Message, MessageType } from './message.js';
import type { MemberRecovery } from './options.js';
import type { Raft } from './raft.js';
import { StateType } from './ready.js';

/** The state of a recovery; see `Status.recovery`. */
export interface RecoveryStatus {
  /** A commit index that a quorum without this member has confirmed; 0 if there is none yet. */
  readonly confirmed: number;
  readonly highWaterIndex: number;
  /** If false, this member never counts in a quorum again under its id. */
  readonly voteProven: boolean;
  /** Whether the lost entries have been refetched and are durable. */
  readonly refetched: boolean;
  /** The other recovering voters that reported within an election timeout, ascending by id. */
  readonly others: readonly number[];
  /** There is no leader, and the voters that are not recovering are no quorum: this member cannot recover. */
  readonly stuck: boolean;
}

export class Recovery {
  confirmed = 0;
  /**
   * Everything that was lost was here again, durably. It stays true: what a leader has truncated since was never
   * committed, and would be gone from an intact log too.
   */
  refetched = false;
  /** Ticks since the last message of a leader. */
  leaderlessTicks = 0;
  nowTicks = 0;
  /** A member that is no voter here votes or leads: the lost entries contained a config change. */
  configurationIsOld = false;
  /** When each member last reported that it is recovering too. */
  private readonly heard = new Map<number, number>();

  constructor(
    readonly lost: MemberRecovery,
    /** Identifies this recovery; never 0, and different after every start. */
    readonly id: number,
  ) {}

  tick(): void {
    this.nowTicks++;
    this.leaderlessTicks++;
  }

  hear(id: number): void {
    this.heard.set(id, this.nowTicks);
  }

  hasHeard(id: number, withinTicks: number): boolean {
    const at = this.heard.get(id);
    return at !== undefined && this.nowTicks - at <= withinTicks;
  }
}

/** Reports the recovery to the leader until it has confirmed a commit index; without a leader, to all voters. */
export function tickRecovery(raft: Raft): void {
  const { recovery } = raft;
  if (recovery === null) return;
  recovery.tick();
  if (recovery.nowTicks % raft.options.heartbeatTicks !== 0) return;
  if (recovery.leaderlessTicks < raft.options.electionTicks) {
    if (raft.lead !== 0 && recovery.confirmed === 0) sendRecovering(raft, raft.lead, recovery.id);
    return;
  }
  for (const { id } of raft.tracker.voters) if (id !== raft.id) sendRecovering(raft, id, recovery.id);
}

/**
 * Checks the sender of a message. Only voters campaign, and only voters lead. A candidate whose log ends within what
 * is applied here knows no later config change: it was removed.
 */
export function noteStranger(raft: Raft, { from, type, index }: Message): void {
  if (raft.recovery === null || raft.tracker.isVoter(from)) return;
  const { App, Heartbeat, PreVote, Snap, Vote } = MessageType;
  const campaigns = (type === PreVote || type === Vote) && index > raft.log.applied;
  const leads = type === App || type === Heartbeat || type === Snap;
  if (campaigns || leads) raft.recovery.configurationIsOld = true;
}

/** Another member is recovering. If this member leads, the other also asks it up to which index it must refetch. */
export function handleRecovering(raft: Raft, message: Message): void {
  raft.recovery?.hear(message.from);
  const progress = raft.tracker.get(message.from);
  if (raft.state !== StateType.Leader || progress === undefined || message.from === raft.id) return;
  noteRecovery(raft, progress, message);
  raft.reads.add(message.from, message.context);
}

/** True if the read response answers this member's own question about its recovery. */
export function handleConfirmation(raft: Raft, message: Message): boolean {
  const { recovery } = raft;
  if (recovery === null || message.context !== recovery.id) return false;
  recovery.confirmed = Math.max(recovery.confirmed, message.index);
  return true;
}

export function hasRefetched(raft: Raft): boolean {
  const { recovery } = raft;
  if (recovery === null) return false;
  recovery.refetched ||= reachesWhatWasLost(raft, recovery);
  return recovery.refetched;
}

function reachesWhatWasLost({ log }: Raft, recovery: Recovery): boolean {
  if (recovery.confirmed === 0 || log.unstable.snapshot !== null) return false;
  const durable = log.unstable.offset - 1;
  const known = Math.min(durable, log.committed);
  if (known < recovery.confirmed) return false;
  return durable >= recovery.lost.highWaterIndex || log.term(known) > recovery.lost.highWaterTerm;
}

export function recoveryStatus(raft: Raft): RecoveryStatus | null {
  const { recovery, tracker } = raft;
  if (recovery === null) return null;
  const { electionTicks } = raft.options;
  const others = tracker.voters.map(({ id }) => id).filter((id) => recovery.hasHeard(id, electionTicks));
  // A member may have recovered since its last report; but then a leader would exist and have sent something.
  const alone = recovery.leaderlessTicks >= 2 * electionTicks;
  return {
    confirmed: recovery.confirmed,
    highWaterIndex: recovery.lost.highWaterIndex,
    voteProven: recovery.lost.voteProven,
    refetched: hasRefetched(raft),
    others,
    stuck: alone && !recovery.configurationIsOld && !tracker.isQuorumWithout([...others, raft.id]),
  };
}

function sendRecovering(raft: Raft, to: number, recoveryId: number): void {
  // Without a term: a recovering member makes no leader step down.
  const message = new Message(MessageType.Recovering, to, raft.id, 0);
  message.recovery = recoveryId;
  message.context = recoveryId;
  raft.send(message);
}
