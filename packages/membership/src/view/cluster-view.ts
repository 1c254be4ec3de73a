/**
 * The cluster as its leader sees it at one moment, as a plain value. The checks and the planner decide from this alone,
 * so one view always gives one answer. All times are of the clock that also gives the planner its `nowMs`.
 */
import type { RaisedAlarm } from './alarm.js';
import type { MemberFault } from './fault.js';
import type { Inspection, StateSize } from './inspection.js';
import type { MemberHealth } from './member-health.js';
import type { Replicas } from './replicas.js';
import type { StandbyView } from './standby-view.js';

/** The rungs of the ladder. Only voters count in a quorum and can lead. */
export const MemberRole = { Standby: 'standby', Learner: 'learner', Reader: 'reader', Voter: 'voter' } as const;
export type MemberRole = (typeof MemberRole)[keyof typeof MemberRole];

/** How the leader sends to a member: the progress states of etcd-io/raft. */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** The protocol versions that a member supports. */
export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
}

/** How much of a snapshot is sent. */
export interface SnapshotProgress {
  readonly sentBytes: number;
  /** Null while it is not known. */
  readonly totalBytes: number | null;
}

/**
 * Why a learner exists. `join`: it was added to vote (`is_learner=false`), and is promoted as soon as it is in sync.
 * `manual`: only an operator's command promotes it (`--learner`). `auto`: its triggers decide. `failover`: it only
 * replaces a voter that fell silent.
 */
export type PromotionKind = 'join' | 'manual' | 'auto' | 'failover';

/** When the leader promotes an `auto` learner without a command. */
export interface PromoteTriggers {
  /** As soon as it is in sync and stable, if the size allows it. */
  readonly join: boolean;
  /** When there are fewer voters than `activeSize`. */
  readonly size: boolean;
  /** When a voter has been silent for `failoverAfterMs`. */
  readonly failover: boolean;
}

/** Who decided to add a member. */
export type Origin = 'operator' | 'automation';

/** The request that a member leaves. */
export interface Leaving {
  /** Until then a voter waits for a successor that is in sight. */
  readonly waitsUntilMs: number;
  /** Its machine stops in any case. So voters that are down are removed first, if the quorum depends on that. */
  readonly stops: boolean;
}

export interface MemberView {
  /** A safe integer, never 0. */
  readonly id: number;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly role: MemberRole;
  readonly peerUrls: readonly string[];
  /** Its failure zone, for `spreadBy`; empty if none was given. */
  readonly zone: string;
  /** It has started once and published its name; etcd's strict checks count such members. */
  readonly started: boolean;
  /** It answered the leader within the last election timeout, and has no `fault`. Always true for the leader itself. */
  readonly answers: boolean;
  /** Why it cannot do its work although its process answers; null or missing if it can, or if it is silent. */
  readonly fault?: MemberFault | null;
  /** How long after their commit this voter has lately stored entries, if that is over an election timeout; else 0 or missing. */
  readonly slowByMs?: number;
  /** It lost a part of its log. Until it has refetched it, it does not vote and its match does not count. */
  readonly recovering: boolean;
  readonly replication: ReplicationState;
  /** The last index known to be durable there; at most `lastIndex` of the view. */
  readonly match: number;
  /** The snapshot that it is being sent; null if there is none or its progress is unknown. */
  readonly snapshot: SnapshotProgress | null;
  /** Null until the member has reported it. */
  readonly protocol: ProtocolRange | null;
  /** Why it exists as a learner. Unused for readers; a voter keeps it for the case that it is demoted. */
  readonly promotion: PromotionKind;
  /** The member's own triggers; the policy gives those that are missing. Only an `auto` learner uses them. */
  readonly triggers: Partial<PromoteTriggers>;
  readonly origin: Origin;
  /** When it was added to the configuration. */
  readonly addedAtMs: number;
  /** An operator wants it removed: it is replaced first, if there is a replacement. */
  readonly draining: boolean;
  /** It hands over its vote and is removed, with a replacement or without; null or missing if it stays. */
  readonly leaving?: Leaving | null;
  /** Its number among the replicas, from 0; null or missing if it has none. */
  readonly ordinal?: number | null;
  /** The voter that it replaces (`member replace`); 0 for none. It keeps this until that voter is removed. */
  readonly replaces: number;
  /**
   * An operator made it a voter by command after `activeSize` was last set. It is never removed as over-size, and does
   * not make another voter over-size.
   */
  readonly pinned: boolean;
  /**
   * A machine with its peer URLs has registered as a standby, without this member's data. The member will never answer
   * again.
   */
  readonly lost: boolean;
  /** Null while it is awaited: the automation gives no vote until then. Missing if the caller inspects no machines. */
  readonly inspection?: Inspection | null | undefined;
  /** The voters that it has reported no connection to; missing if it has not reported. */
  readonly unconnectedIds?: readonly number[] | undefined;
  /** What was observed of it over time; see `trackMember`. */
  readonly track: MemberHealth;
}

/** What holds for a member unless something else is known. */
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
  /** Milliseconds. */
  readonly electionTimeoutMs: number;
  /** The protocol version that the cluster uses now. */
  readonly protocol: number;
  /** In any order; ids differ. */
  readonly members: readonly MemberView[];
  /** Voters of the outgoing configuration; empty unless joint. */
  readonly outgoingVoters: readonly number[];
  /** The registry, in any order; registration ids differ. A machine that is a member is not in it. */
  readonly standbys: readonly StandbyView[];
  /** The automation's own removals, in any order; at least those within `removalWindowMs`. */
  readonly removals: readonly PastRemoval[];
  /** If true, the removals of lost members neither count against `maxAutoRemovals` nor wait for it, unless it is 0. */
  readonly exemptsLost?: boolean;
  /** The planner's alarms that are raised now. */
  readonly alarms: readonly RaisedAlarm[];
  /** `activeSize` follows them. Null or missing if there are none, or if their number is unknown now. */
  readonly replicas?: Replicas | null;
  /** Missing if the caller inspects no machines. */
  readonly stateSize?: StateSize | undefined;
}

/** Entries that the leader has and that are not durable at the member; never negative. */
export function lagOf(view: ClusterView, member: MemberView): number {
  return Math.max(0, view.lastIndex - member.match);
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

/** A member as texts name it: its name, if it has one, and its id in 16 hex digits. */
export function describeMember(member: { readonly id: number; readonly name: string }): string {
  const id = member.id.toString(16).padStart(16, '0');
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
