/** Do the answers of its last known peers show that a member's cluster was replaced? Pure. */

import type { Successor } from '../directory/replaced-mark.js';
import { actionFor } from '../identity/actions.js';
import { relationTo } from '../identity/compare.js';
import { type OwnCluster, shareAddress } from '../identity/identity.js';
import { originInHeaders } from '../records/origin.js';
import { type Answer, reportsIn } from './discovery.js';

export interface ResumingMember extends OwnCluster {
  readonly id: string;
  /** The URLs of the other members, as it last knew them. */
  readonly peerUrls: readonly string[];
  /** More addresses at which no mere copy of the cluster runs. */
  readonly listedUrls: readonly string[];
  /** A recovered or restored cluster at one of `peerUrls` is a successor, whichever cluster its data is from. */
  readonly takesAnyOrigin: boolean;
}

/** The quorum of the member's own cluster has kept running. */
export function namesOwnLeader(own: OwnCluster, answers: readonly Answer[]): boolean {
  return reportsIn(answers).some((report) => relationTo(own, report) === 'same' && report.leaderId !== '');
}

/** The cluster because of which the member must not vote; null if there is none. */
export function successorIn(own: ResumingMember, answers: readonly Answer[]): Successor | null {
  // A member that was removed goes on to become a standby.
  const isRemoved = reportsIn(answers).some(
    (report) => relationTo(own, report) === 'same' && !report.members.some(({ id }) => id === own.id),
  );
  if (isRemoved || namesOwnLeader(own, answers)) return null;
  for (const answer of answers) {
    const clusterId = successorIdIn(own, answer);
    const replaced = shareAddress(addressesIn(answer), [...own.peerUrls, ...own.listedUrls]);
    if (clusterId !== null && actionFor('successor', 'resuming', { replaced }) === 'refuse')
      return { clusterId, url: answer.url };
  }
  return null;
}

function successorIdIn(own: ResumingMember, answer: Answer): string | null {
  const report = answer.kind === 'member' ? answer.report : null;
  // A member of 0.2.0 names its origin only in its report.
  if (report !== null && relationTo(own, report) === 'successor') return report.clusterId;
  const origin = originInHeaders(answer.headers ?? {});
  if (origin === null || origin.clusterId === own.clusterId) return null;
  if (origin.formerIds.includes(own.clusterId)) return origin.clusterId;
  // Without a leader, it may be a former voter of an earlier cluster that was restored too.
  const leadsAtPeer = Boolean(report?.leaderId) && shareAddress(addressesIn(answer), own.peerUrls);
  return own.takesAnyOrigin && leadsAtPeer ? origin.clusterId : null;
}

/** A member that is starting has no report yet. */
function addressesIn(answer: Answer): readonly string[] {
  if (answer.kind === 'member') return answer.report.members.flatMap(({ peerUrls }) => peerUrls);
  return answer.machine === undefined ? [] : [answer.machine.peerUrl];
}
