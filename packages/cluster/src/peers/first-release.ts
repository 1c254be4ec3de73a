/**
 * Recognizes a running peer of 0.1.0, beside which this release must not run. Only what a running process has said
 * counts: after a full stop, every stored record is that of 0.1.0. Pure.
 */

import type { PeerHello, Refusal } from '@understudy/transport-ws';
import type { MemberRecord } from '../records/member-record.js';
import type { StandbyReport } from '../records/standby-messages.js';

/** The newest peer protocol of 0.2.0, and also of the last builds of 0.1.0. */
const SHARED_PROTOCOL = 6;

/** The early builds of 0.1.0 have no protocol in common with this release. */
export function refusalShowsFirstRelease({ protocolMax = SHARED_PROTOCOL }: Refusal): boolean {
  return protocolMax < SHARED_PROTOCOL;
}

/** The last builds have the handshake of 0.2.0. The record that the same incarnation has published tells them apart. */
export function memberRunsFirstRelease({ protocol, life }: PeerHello, record: MemberRecord | undefined): boolean {
  if (protocol > SHARED_PROTOCOL || !record?.protocol || record.life?.lifeId !== life.lifeId) return false;
  // A server of 0.2.0 publishes the first field, and a replica the second.
  return record.protocol.release === undefined && record.protocol.app?.fields === undefined;
}

/** A replica has no client URLs, and reports no release. It is recognized when it becomes a learner. */
export function standbyRunsFirstRelease({ maxProtocol, release, clientUrls }: StandbyReport): boolean {
  return maxProtocol <= SHARED_PROTOCOL && release === undefined && clientUrls.length > 0;
}

/** Whether a member that has published this protocol has completed its upgrade. */
export function isUpgraded(publishedProtocol = 0): boolean {
  return publishedProtocol > SHARED_PROTOCOL;
}

/** Why a member that goes on serving refuses a machine. */
export const RUNS_FIRST_RELEASE = 'it runs 0.1.0, which cannot run beside this release; upgrade that machine';

/** Why a machine stops. */
export function explainFirstRelease(peerUrl: string): string {
  return `the member at ${peerUrl} runs 0.1.0, which cannot run beside this release. Stop all machines that run 0.1.0 before you start this one, or upgrade all of them to 0.2.0 first`;
}
