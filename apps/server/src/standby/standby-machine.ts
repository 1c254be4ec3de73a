/** Describes a standby from its flags: what it reports to the leader, and where it looks for its cluster. */

import type { StandbyMachine } from '@understudy/cluster/internal/machine';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';

/** `formerIds` are the ids that the machine had as a member. */
export function standbyFromConfig(config: Config, formerIds: readonly string[]): StandbyMachine {
  return {
    name: config.name,
    peerUrls: config.advertisePeerUrls,
    clientUrls: config.advertiseClientUrls,
    zone: config.zone,
    standbyOnly: config.role === 'standby-only',
    formerIds,
    secrets: secretsIn(config.clusterSecret),
    join: [...config.join, ...config.initialCluster.flatMap(({ peerUrls }) => [...peerUrls])].filter(
      (url) => !config.advertisePeerUrls.includes(url) && !config.advertiseClientUrls.includes(url),
    ),
  };
}
