/**
 * Completes the configuration with the machines that SRV records or a discovery service name. As in etcd, only a first
 * start depends on either: a member that has data starts although both are gone.
 */

import { isUnused } from '@understudy/cluster/internal/directory';
import type { Dial } from '@understudy/cluster/internal/peers';
import type { Disk } from '@understudy/store';
import type { Config } from '../../config/config.js';
import { discoverMembers } from './discovery.js';
import { awaitSrvPeers, refreshSrvPeers, srvDeps } from './srv.js';
import type { WaitingDeps } from './waiting.js';

export interface DiscoveryDeps extends WaitingDeps {
  readonly disk: Disk;
  /** The options for dialling peers. */
  readonly dial: Dial;
}

/** To be called when the ports are bound, so that probes are answered while it waits. Throws ConfigError. */
export async function withDiscovered({ disk, dial, ...waiting }: DiscoveryDeps, config: Config): Promise<Config> {
  const { discovery, srv, dataDir } = config;
  if (discovery !== null && (await isUnused(dataDir, disk))) {
    return {
      ...config,
      initialCluster: await discoverMembers(waiting, config, discovery),
      clusterToken: discovery.token,
    };
  }
  if (srv === null) return config;
  const deps = srvDeps(waiting, dial);
  if (await isUnused(dataDir, disk)) return { ...config, ...(await awaitSrvPeers(deps, config, srv)) };
  // The machine goes on as one with `--join`. Without records, its list has only itself.
  const known = { ...config, join: config.advertisePeerUrls, initialCluster: [] };
  return { ...known, ...(await refreshSrvPeers(deps, config, srv)) };
}
