/**
 * A standby as the leader knows it, from the replicated registry and from its connection. A standby is not part of any
 * quorum and decides nothing: the leader chooses which one is activated.
 */
import type { ProtocolRange } from './cluster-view.js';
import { describeMember } from './cluster-view.js';
import type { Inspection } from './inspection.js';

/** What a standby is kept, or activated, for. */
export type StandbyPurpose =
  /** There are fewer voters than `activeSize`, or a vote moves to a better machine. */
  | 'size'
  /** A voter is silent. */
  | 'failover'
  /** A voter is being drained, or leaves. */
  | 'drain';

/** A reservation of a standby. It is replicated, and the entry that activates the standby must name its token. */
export interface Reservation {
  /** The fencing token; the executor makes a new one for each reservation. */
  readonly token: number;
  /**
   * The leader's term at the reservation. A later leader releases it: only a committed activation outlives its leader.
   */
  readonly term: number;
  readonly purpose: StandbyPurpose;
  /** The voter that it would replace; 0 for a place that is empty. */
  readonly forMemberId: number;
}

export interface StandbyView {
  /** A safe integer, never 0. It is not a member id: each activation makes a new one. */
  readonly registrationId: number;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** Empty if none was given. */
  readonly zone: string;
  /** Its number among the replicas, from 0; null or missing if it has none. */
  readonly ordinal?: number | null;
  /** `--role=standby-only`: it forwards requests, and is never activated. */
  readonly standbyOnly: boolean;
  /** An operator drained or removed this machine: the automation never activates it. */
  readonly drained: boolean;
  /** Why the cluster does not trust this machine with its data: it is not activated. Absent if it is trusted. */
  readonly untrusted?: string | undefined;
  /** Its connection to this leader is up. */
  readonly connected: boolean;
  /** When it last reported; for a new leader, not before it began to lead. */
  readonly lastSeenMs: number;
  /** Null until it has reported it. */
  readonly protocol: ProtocolRange | null;
  /** How many of its activations ended before it became a voter. Standbys with fewer go first. */
  readonly failedActivations: number;
  readonly reservation: Reservation | null;
  /** Null while it is awaited: the automation gives no vote until then. Missing if the caller inspects no machines. */
  readonly inspection?: Inspection | null | undefined;
}

/** A standby as texts name it. */
export function describeStandby(standby: StandbyView): string {
  const { registrationId: id, name } = standby;
  return `standby ${name === '' ? id.toString(16).padStart(16, '0') : describeMember({ id, name })}`;
}
