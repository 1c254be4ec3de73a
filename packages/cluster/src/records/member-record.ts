/**
 * The replicated record of a member, without its role, which is only in the Raft configuration. It is part of the
 * state, of the context of a configuration change, and of the command `publishMember`.
 */
import { readVersioned, withVersion } from '@understudy/store/internal';

/** How a learner becomes a voter: `PromotionKind` of `membership`. */
export type MemberPromotion = 'join' | 'manual' | 'auto' | 'failover';

/** When the leader promotes an `auto` learner by itself. The policy decides for absent fields. */
export interface MemberTriggers {
  readonly join?: boolean;
  readonly size?: boolean;
  readonly failover?: boolean;
}

/** The versions of the peer protocol that a member supports. */
export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
  /** The version of the host's client API. A stored record may lack it. */
  readonly api?: string;
  /** The version of the host's package. Absent from a record that 0.1.0 has published. */
  readonly release?: string;
  /** Absent from a record that was published before version 3. */
  readonly versions?: MemberVersions;
  /** The app that a replica runs. */
  readonly app?: PublishedApp;
}

interface PublishedApp {
  /** A `RAISE_VERSION` entry may raise the version this far. */
  readonly version: number;
  /** The version of the code, if only a `RESHAPE` entry may raise it. */
  readonly reshapesTo?: number;
  readonly commands?: readonly string[];
  /** The hash of a typed state's fields. */
  readonly shape?: string;
  /** The top-level fields of a typed state that the log has not added yet. 0.2.0 needs `dropped`, which stays empty. */
  readonly fields?: { readonly unlogged: readonly string[]; readonly dropped: readonly string[] };
  /** A value in this member's state that a restart would change. */
  readonly flaw?: { readonly text: string; readonly isHarmful: boolean };
}

/** The versions of the cluster that a member takes part in. */
export interface MemberVersions {
  /** The version of the oldest release that could open the member's directory when it published this. */
  readonly min: number;
  /** The version of the member's release, or less if the operator holds it back. */
  readonly max: number;
  /** When it began to run its release, in milliseconds since 1970; 0 if the cluster was bootstrapped with it. */
  readonly sinceMs: number;
}

/**
 * One run of a process on its data directory. A member that returns with a lower count has an older copy of its data.
 */
export interface Incarnation {
  /** How often the directory was opened, including this time. */
  readonly bootCount: number;
  /** Random; it distinguishes two incarnations with the same count. */
  readonly lifeId: number;
}

export interface MemberRecord {
  readonly id: number;
  /** Empty until the member has started and published itself. */
  readonly name: string;
  /** The name that an operator added it under, which is shown while `name` is empty. */
  readonly addedAs?: string;
  readonly peerUrls: readonly string[];
  /** Empty until published. */
  readonly clientUrls: readonly string[];
  /** The data directory it was first seen with; empty until published. Another one means that it was wiped. */
  readonly directoryId: string;
  /** The incarnation with the highest boot count that published itself; null until published. */
  readonly life: Incarnation | null;
  /** Machines of one zone may fail together. Empty if not configured. */
  readonly zone: string;
  /** Null until published. */
  readonly protocol: ProtocolRange | null;
  /** Who added the member. */
  readonly origin: 'operator' | 'automation';
  /** When it was added, milliseconds since 1970 by the clock of the leader that added it; 0 for the initial members. */
  readonly addedAtMs: number;
  /** For a learner only: it serves reads and is never promoted. */
  readonly reader: boolean;
  /** For a learner only. */
  readonly promotion: MemberPromotion;
  readonly triggers: MemberTriggers;
  /** The registration of the standby that was activated as this member; empty if it was not a standby. */
  readonly registration: string;
  /** The member that it is to replace; 0 for none. */
  readonly replaces: number;
  /**
   * The version of the policy when an operator made this member a voter; null if none did. Until `activeSize` is set
   * again, the automation does not demote or remove it.
   */
  readonly pinnedAtVersion: number | null;
}

const RECORD_VERSION = 1;

const DEFAULTS: Omit<MemberRecord, 'id' | 'peerUrls'> = {
  name: '',
  clientUrls: [],
  directoryId: '',
  life: null,
  zone: '',
  protocol: null,
  origin: 'operator',
  addedAtMs: 0,
  reader: false,
  promotion: 'manual',
  triggers: {},
  registration: '',
  replaces: 0,
  pinnedAtVersion: null,
};

/** A member that has not started yet. */
export function newMemberRecord(given: Pick<MemberRecord, 'id' | 'peerUrls'> & Partial<MemberRecord>): MemberRecord {
  return { ...DEFAULTS, ...given };
}

/**
 * The one with the higher count. With equal counts, `known` stays: the other incarnation is on an older copy of the
 * data.
 */
export function newerIncarnation(known: Incarnation | null, reported: Incarnation | null): Incarnation | null {
  if (known === null || reported === null) return known ?? reported;
  return reported.bootCount > known.bootCount ? reported : known;
}

export function encodeMemberRecord(record: MemberRecord): Uint8Array {
  return withVersion(RECORD_VERSION, record);
}

export function decodeMemberRecord(bytes: Uint8Array): MemberRecord {
  return { ...DEFAULTS, ...(readVersioned(bytes, RECORD_VERSION, 'member record') as MemberRecord) };
}
