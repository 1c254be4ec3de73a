/** The members to which a standby sends its clients. */
import type { ClusterReport, MemberView } from '@understudy/state-machine';

/**
 * Client URLs in the order in which they are to be tried, one per member: the leader, other voters, learners. Empty if
 * no member is known. The others are for a leader that has just failed. The standby's own URLs are left out,
 * and so are unix sockets. With `atPeerPorts`, the same members by their peer URLs.
 */
export function clientTargets(
  cluster: ClusterReport | null,
  ownClientUrls: readonly string[],
  atPeerPorts = false,
): string[] {
  if (cluster === null) return [];
  const rank = ({ id, isLearner }: MemberView): number => (id === cluster.leaderId ? 0 : isLearner ? 2 : 1);
  return [...cluster.members]
    .sort((a, b) => rank(a) - rank(b))
    .flatMap(({ clientUrls, peerUrls }) => {
      const url = clientUrls.find((url) => url.startsWith('http') && !ownClientUrls.includes(url));
      return url === undefined ? [] : atPeerPorts ? peerUrls.slice(0, 1) : [url];
    });
}
