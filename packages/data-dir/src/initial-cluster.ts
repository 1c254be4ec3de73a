/** The first members of a cluster, from `--initial-cluster`, and their ids. */
import { sameUrls } from '@understudy/cluster/internal/peers';
import {
  bootstrapClusterId,
  bootstrapMemberId,
  type MemberRecord,
  newMemberRecord,
} from '@understudy/cluster/internal/tables';
import { ConfigError } from './config-error.js';
import { parseInitialCluster } from './peer-urls.js';

export const DEFAULT_CLUSTER_TOKEN = 'understudy-cluster';

/** The name is empty if the flags do not contain it. */
export interface InitialMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** The flags of a member that describe its cluster. */
export interface ClusterFlags {
  readonly name: string;
  readonly advertisePeerUrls: readonly string[];
  readonly initialCluster: readonly InitialMember[];
  readonly clusterToken: string;
}

/** Reads `--initial-cluster`. Only a member of an existing cluster may have no name yet. */
export function namedMembers(text: string, isExisting: boolean): InitialMember[] {
  const cluster = parseInitialCluster(text);
  const unnamed = cluster.get('');
  if (unnamed !== undefined && !isExisting) {
    throw ConfigError.forFlag(
      'initial-cluster',
      `"=${unnamed[0]}" is not NAME=URL; only a member of an existing cluster may have no name yet`,
    );
  }
  return [...cluster].map(([name, peerUrls]) => ({ name, peerUrls }));
}

/**
 * Throws ConfigError if `--initial-cluster` does not contain this machine, or has other URLs for it. For a first start
 * only.
 */
export function refuseOtherPlace({
  name,
  initialCluster,
  advertisePeerUrls,
}: Omit<ClusterFlags, 'clusterToken'>): void {
  // With `--bootstrap-expect`, the members have no names yet.
  if (initialCluster.every((member) => member.name === '')) return;
  const own = initialCluster.find((member) => member.name === name);
  if (own === undefined) {
    const names = initialCluster.map((member) => member.name).join(', ');
    throw ConfigError.forFlag('initial-cluster', `has no member "${name}"; it has ${names}`);
  }
  if (!sameUrls(own.peerUrls, advertisePeerUrls)) {
    throw ConfigError.forFlag(
      'initial-cluster',
      `has ${own.peerUrls.join(',')} for "${name}", but --initial-advertise-peer-urls is ${advertisePeerUrls.join(',')}`,
    );
  }
}

/** The cluster and the members that the flags describe. The ids are the same on every machine with these flags. */
export function clusterFromFlags({
  initialCluster,
  clusterToken,
}: Pick<ClusterFlags, 'initialCluster' | 'clusterToken'>): {
  clusterId: number;
  members: readonly MemberRecord[];
} {
  const members = initialCluster
    .map(({ name, peerUrls }) =>
      newMemberRecord({ id: bootstrapMemberId(peerUrls, clusterToken), name, peerUrls: [...peerUrls] }),
    )
    .sort((a, b) => a.id - b.id);
  const clusterId = bootstrapClusterId(
    members.map((member) => member.id),
    clusterToken,
  );
  return { clusterId, members };
}
