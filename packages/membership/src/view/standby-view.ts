/**
 * A standby as the leader knows it, from the replicated registry and from its connection. A standby is not part of any
 * quorum and decides nothing: the leader chooses which one is activated.
 */
import type { ProtocolRange } from './cluster-view.js';
import { describeMember } from './cluster-view.js';
import { formatId } from './format-id.js';
import type { Inspection } from './inspection.js';

/** What a standby is kept, or activated, for. */
export type StandbyPurpose =
  /** There are fewer voters than `activeSize`, or a vote moves to a better machine. */
  | 'size'
  /** A voter is unreachable. */
  | 'failover'
  /** A voter is being drained, or leaves. */
  | 'drain';

/**
 * Marks a standby as chosen for a later activation. Reservations are replicated, and the log entry that activates the
 * standby is refused unless it carries the reservation's `token`.
 */
export interface Reservation {
  /** The fencing token; the executor makes a new one for each reservation. */
  readonly token: number;
  /**
   * The leader's term at the reservation. A later leader releases it: only a committed activation outlives its leader.
   */
  readonly term: number;
  readonly purpose: StandbyPurpose;
  /** The voter that the standby would replace; 0 if it would fill a vacancy. */
  readonly forMemberId: number;
}

export interface StandbyView {
  /** The standby's id: a safe integer, never 0. Not a member id; each activation creates a new member id. */
  readonly registrationId: number;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** The standby's failure zone; empty if none was given. */
  readonly zone: string;
  /** The standby's ordinal among the replicas, from 0; null or missing if it has none. */
  readonly ordinal?: number | null;
  /** `--role=standby-only`: the standby forwards requests, and is never activated. */
  readonly standbyOnly: boolean;
  /** An operator drained or removed this machine: the automation never activates it. */
  readonly drained: boolean;
  /** Why the cluster does not trust this machine with its data: it is not activated. Absent if it is trusted. */
  readonly untrusted?: string | undefined;
  /** Whether the standby is connected to this leader. */
  readonly connected: boolean;
  /** When the standby last reported, or when this leader was elected if that is later. */
  readonly lastSeenMs: number;
  /** The protocol versions that the standby supports; null until it has reported them. */
  readonly protocol: ProtocolRange | null;
  /** How many of the standby's activations ended before it became a voter. Standbys with fewer go first. */
  readonly failedActivations: number;
  readonly reservation: Reservation | null;
  /**
   * The leader's check of whether the machine could vote. Null while it is pending, which delays activation. Missing if
   * the caller inspects no machines.
   */
  readonly inspection?: Inspection | null | undefined;
}

/** A standby's label in messages: its name, if it has one, and its registration id in hex. */
export function describeStandby(standby: StandbyView): string {
  const { registrationId: id, name } = standby;
  return `standby ${name === '' ? formatId(id) : describeMember({ id, name })}`;
}
