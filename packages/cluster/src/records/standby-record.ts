/** The replicated record of a standby, and the requests that change the registry of standbys. */

import { versionedCodec } from '@understudy/store/internal';
import type { ProtocolRange } from './member-record.js';

/** The part of the record that the standby reports. */
export interface StandbyReportRecord {
  /** 16 hexadecimal digits. The machine chooses them at random each time that it becomes a standby. */
  readonly registration: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** Empty if not configured. */
  readonly zone: string;
  /** It must never become a member. */
  readonly standbyOnly: boolean;
  readonly protocol: ProtocolRange;
  /**
   * Set by the leader: it had to authenticate when it registered, and did not. Every release stores the field as it
   * comes, so it needs no version of the cluster.
   */
  readonly untrusted?: true;
  /** Set by the leader: an operator has approved it. Like `untrusted`, it needs no version of the cluster. */
  readonly approved?: true;
}

/** Reserves a standby for one planned change of members. */
export interface StandbyReservation {
  /** Unique. The activation must contain it. */
  readonly token: number;
  /** The term of the leader that reserved it. */
  readonly term: number;
  readonly purpose: string;
  /** The member that it would replace; 0 for none. */
  readonly forMemberId: number;
}

export interface StandbyRecord extends StandbyReportRecord {
  /** An operator removed this machine: the automation does not add it again. */
  readonly drained: boolean;
  /** How often it was activated without becoming a voter. */
  readonly failedActivations: number;
  readonly reservation: StandbyReservation | null;
}

export interface RegisterStandbys {
  readonly standbys: readonly StandbyReportRecord[];
}

export interface ForgetStandbys {
  readonly registrations: readonly string[];
}

export interface ReserveStandby extends StandbyReservation {
  readonly registration: string;
}

export interface ReleaseStandby {
  readonly registration: string;
  /** The token of the reservation to release. Another reservation stays. */
  readonly token: number;
}

export type StandbyCommand = RegisterStandbys | ForgetStandbys | ReserveStandby | ReleaseStandby;

const COMMAND_VERSION = 1;

export function standbyCodec<C extends StandbyCommand>() {
  return versionedCodec<C>(COMMAND_VERSION, 'command of the standby registry');
}
