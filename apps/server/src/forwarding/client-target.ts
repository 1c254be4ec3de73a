/** The members to which a standby sends its clients. */
import type { ClusterReport, MemberView } from '@understudy/cluster/internal/tables';

/**
 * Client URLs in the order in which they are to be tried, one per voter, the leader's first. The others are for a leader
 * that has just failed. Learners are left out, since they may refuse writes; so are the standby's own URLs, and unix
 * sockets. With `atPeerPorts`, the same members by their peer URLs.
 */
export function clientTargets(
  cluster: ClusterReport | null,
  ownClientUrls: readonly string[],
  atPeerPorts = false,
): string[] {
  if (cluster === null) return [];
  const leads = ({ id }: MemberView): boolean => id === cluster.leaderId;
  // A report may still list a new leader as a learner.
  return cluster.members
    .filter((member) => leads(member) || !member.isLearner)
    .sort((a, b) => Number(leads(b)) - Number(leads(a)))
    .flatMap(({ clientUrls, peerUrls }) => {
      const url = clientUrls.find((url) => url.startsWith('http') && !ownClientUrls.includes(url));
      return url === undefined ? [] : atPeerPorts ? peerUrls.slice(0, 1) : [url];
    });
}
