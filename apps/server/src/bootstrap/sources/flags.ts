/** What the flags say about the other machines, and about the way to bootstrap. Pure. */

import type { DiskState } from '@understudy/cluster/internal/bootstrap';
import type { Config } from '../../config/config.js';
import type { StatefulSetConfig } from '../../config/pod-options.js';

/** Selects both the machines to probe and the rules for their answers. */
export type Method =
  /** `--initial-cluster`, a discovery service, a cluster of one, or a machine that can only join. */
  | { readonly kind: 'flags' }
  /** This machine is an initial member in the list of `--bootstrap-expect` or of the SRV records. */
  | { readonly kind: 'list' }
  /** `--bootstrap`: the machines are whoever is behind the names of `--join`. */
  | { readonly kind: 'dns' }
  | { readonly kind: 'stateful-set'; readonly pod: StatefulSetConfig };

export function methodOf(disk: DiskState, config: Config): Method {
  // The other methods would tell the other machines that this one never had a cluster.
  if (disk.hasLog || !disk.isUnused) return { kind: 'flags' };
  if (config.statefulSet) return { kind: 'stateful-set', pod: config.statefulSet };
  if (config.bootstrap) return { kind: 'dns' };
  return { kind: config.join.length > 0 && config.initialCluster.length > 0 ? 'list' : 'flags' };
}

/** The URLs of the machines that the flags name, without this one. */
export function otherUrls(config: Config): string[] {
  const urls = config.join.length > 0 ? config.join : initialUrls(config);
  return urls.filter((url) => !config.advertisePeerUrls.includes(url));
}

export function initialUrls({ initialCluster }: Config): string[] {
  return initialCluster.flatMap(({ peerUrls }) => peerUrls);
}
