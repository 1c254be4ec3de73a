/**
 * The cluster as its leader sees it at one moment, as a plain value. The checks and the planner decide from this alone,
 * so one view always gives one answer. All times are of the clock that also gives the planner its `nowMs`.
 */
import type { RaisedAlarm } from './alarm.js';
import type { MemberFault } from './fault.js';
import { formatId } from './format-id.js';
import type { Inspection, StateSize } from './inspection.js';
import type { MemberHealth } from './member-health.js';
import type { Replicas } from './replicas.js';
import type { StandbyView } from './standby-view.js';

/** The roles that a machine can have. Only voters count in a quorum and can lead. */
export const MemberRole = { Standby: 'standby', Learner: 'learner', Reader: 'reader', Voter: 'voter' } as const;
export type MemberRole = (typeof MemberRole)[keyof typeof MemberRole];

/** How the leader sends to a member: the progress states of etcd-io/raft. */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** The protocol versions that a member supports. */
export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
  /** The version of its program, for operators. The planner does not read it. */
  readonly release?: string;
}

/** How much of a snapshot is sent. */
export interface SnapshotProgress {
  readonly sentBytes: number;
  /** The size of the snapshot; null while it is unknown. */
  readonly totalBytes: number | null;
}

/**
 * How a learner gets promoted. `join`: it was added to vote (`is_learner=false`), and is promoted as soon as it is in
 * sync. `manual`: only an operator's command promotes it (`--learner`). `auto`: its triggers decide. `failover`: it
 * only replaces a voter that fell silent.
 */
export type PromotionKind = 'join' | 'manual' | 'auto' | 'failover';

/** When the leader promotes an `auto` learner without a command. */
export interface PromoteTriggers {
  /** As soon as the learner is in sync and stable, if the size allows it. */
  readonly join: boolean;
  /** When there are fewer voters than `activeSize`. */
  readonly size: boolean;
  /** When a voter has been unreachable for `failoverAfterMs`. */
  readonly failover: boolean;
}

/** Who decided to add a member. */
export type Origin = 'operator' | 'automation';

/** The request that a member leaves. */
export interface Leaving {
  /** The time until which a leaving voter waits for an available successor. */
  readonly waitsUntilMs: number;
  /**
   * Whether the member's machine stops regardless. If so, voters that are down are removed first where the quorum
   * depends on that.
   */
  readonly stops: boolean;
}

export interface MemberView {
  /** The member's id: a safe integer, never 0. */
  readonly id: number;
  /** The member's name; empty until the member has started for the first time. */
  readonly name: string;
  readonly role: MemberRole;
  readonly peerUrls: readonly string[];
  /** The member's failure zone, for `spreadBy`; empty if none was given. */
  readonly zone: string;
  /** Whether the member has started once and published its name; etcd's strict checks count such members. */
  readonly started: boolean;
  /**
   * Whether the member answered the leader within the last election timeout, and has no `fault`. Always true for the
   * leader itself.
   */
  readonly answers: boolean;
  /** Why the member cannot work although its process answers; null or missing if it works, or is unreachable. */
  readonly fault?: MemberFault | null;
  /**
   * The recent delay between the commit of an entry and this voter storing it, if that exceeds an election timeout;
   * otherwise 0 or missing.
   */
  readonly slowByMs?: number;
  /**
   * Whether the member lost a part of its log. Until it has refetched it, it does not vote and its match does not
   * count.
   */
  readonly recovering: boolean;
  readonly replication: ReplicationState;
  /** The last index known to be durable on the member; at most `lastIndex` of the view. */
  readonly match: number;
  /** The snapshot that the member is being sent; null if there is none or its progress is unknown. */
  readonly snapshot: SnapshotProgress | null;
  /** The member whose snapshot must end before this one's begins; 0 or missing for none. */
  readonly waitsForId?: number;
  /** The protocol versions that the member supports; null until it has reported them. */
  readonly protocol: ProtocolRange | null;
  /** How the member gets promoted while it is a learner. Unused for readers; a voter keeps it in case it is demoted. */
  readonly promotion: PromotionKind;
  /** The member's own triggers; the policy gives those that are missing. Only an `auto` learner uses them. */
  readonly triggers: Partial<PromoteTriggers>;
  readonly origin: Origin;
  /** When the member was added to the configuration. */
  readonly addedAtMs: number;
  /** Whether an operator is draining the member: it is replaced if possible, then removed. */
  readonly draining: boolean;
  /** Set if the member was asked to leave: it is removed, with or without a replacement. Otherwise null or missing. */
  readonly leaving?: Leaving | null;
  /** The member's ordinal among the replicas, from 0; null or missing if it has none. */
  readonly ordinal?: number | null;
  /** The voter that this member replaces (`member replace`); 0 for none. Stays set until that voter is removed. */
  readonly replaces: number;
  /**
   * Whether an operator made the member a voter by command after `activeSize` was last set. It is never removed as
   * over-size, and does not make another voter over-size.
   */
  readonly pinned: boolean;
  /**
   * Whether a machine with this member's peer URLs has registered as a standby, without the member's data. The member
   * will never answer again.
   */
  readonly lost: boolean;
  /**
   * The leader's check of whether the machine could vote. Null while it is pending, which delays automatic promotion.
   * Missing if the caller inspects no machines.
   */
  readonly inspection?: Inspection | null | undefined;
  /** The voters that the member has reported no connection to; missing if it has not reported. */
  readonly unconnectedIds?: readonly number[] | undefined;
  /** The member's health history; see `trackMember`. */
  readonly track: MemberHealth;
}

/** Default values for the fields of a `MemberView`. */
export const MEMBER_DEFAULTS = {
  zone: '',
  recovering: false,
  snapshot: null,
  promotion: 'manual',
  triggers: {},
  origin: 'operator',
  addedAtMs: 0,
  draining: false,
  replaces: 0,
  pinned: false,
  lost: false,
} as const satisfies Partial<MemberView>;

/** An automatic removal that was carried out; a joint removal counts as one. */
export interface PastRemoval {
  readonly atMs: number;
  readonly memberIds: readonly number[];
}

export interface ClusterView {
  readonly term: number;
  /** Index of the last applied change of the configuration; an executor compares it before it proposes. */
  readonly configIndex: number;
  readonly leaderId: number;
  /** A quorum answered this leader within the last election timeout, and it is not transferring leadership. */
  readonly leadershipConfirmed: boolean;
  /** An entry of `term` is committed. */
  readonly committedInTerm: boolean;
  /** A change of the configuration is proposed and not applied yet, or the configuration is joint. */
  readonly configInFlight: boolean;
  /** The last index of the leader's log. */
  readonly lastIndex: number;
  /** The election timeout, in milliseconds. */
  readonly electionTimeoutMs: number;
  /** The protocol version that the cluster uses now. */
  readonly protocol: number;
  /** All members, in any order, with unique ids. */
  readonly members: readonly MemberView[];
  /** Voters of the outgoing configuration; empty unless joint. */
  readonly outgoingVoters: readonly number[];
  /** The registered standbys, in any order, with unique registration ids. A machine that is a member is not in it. */
  readonly standbys: readonly StandbyView[];
  /** The automation's own removals, in any order; at least those within `removalWindowMs`. */
  readonly removals: readonly PastRemoval[];
  /** If true, the removals of lost members neither count against `maxAutoRemovals` nor wait for it, unless it is 0. */
  readonly exemptsLost?: boolean;
  /**
   * A lag of up to this many entries does not decide between members, so that the planner's choice can be forecast under
   * load. Default 0.
   */
  readonly negligibleLag?: number;
  /** The planner's alarms that are raised now. */
  readonly alarms: readonly RaisedAlarm[];
  /**
   * The replicas of an orchestrator, such as a StatefulSet; their number determines `activeSize`. Null or missing if
   * there are none, or if their number is unknown now.
   */
  readonly replicas?: Replicas | null;
  /** The size of the replicated state; missing if the caller inspects no machines. */
  readonly stateSize?: StateSize | undefined;
}

/** Entries that the leader has and that are not durable at the member; never negative. */
export function lagOf(view: ClusterView, member: MemberView): number {
  return Math.max(0, view.lastIndex - member.match);
}

/** The lag by which the planner chooses between members. */
export function lagRank(view: ClusterView, member: MemberView): number {
  return Math.max(lagOf(view, member), view.negligibleLag ?? 0);
}

/** The members in one role, by ascending id. */
export function membersInRole(view: ClusterView, role: MemberRole): MemberView[] {
  return view.members.filter((member) => member.role === role).sort((a, b) => a.id - b.id);
}

export function findMember(view: ClusterView, id: number): MemberView | undefined {
  return view.members.find((member) => member.id === id);
}

/**
 * True if the automation added it and may remove it. A member that an operator demoted since then belongs to the
 * operator: only a command makes a learner `manual`, since the automation adds none that waits for a command.
 */
export function isAutomations({ origin, promotion }: MemberView): boolean {
  return origin === 'automation' && promotion !== 'manual';
}

/** A member's label in messages: its name, if it has one, and its id in 16 hex digits. */
export function describeMember(member: { readonly id: number; readonly name: string }): string {
  const id = formatId(member.id);
  return member.name === '' ? `member ${id}` : `${member.name} (${id})`;
}

/** Shortens the labels of `machines` in a text to their names. The id of a standby is its registration. */
export function shortenLabels(text: string, machines: readonly Pick<MemberView, 'id' | 'name'>[]): string {
  let short = text;
  for (const { id, name } of machines) {
    if (name === '') continue;
    // The text may date from before the machine published its name.
    for (const label of [describeMember({ id, name }), describeMember({ id, name: '' })]) {
      short = short.replaceAll(label, () => name);
    }
  }
  return short;
}
