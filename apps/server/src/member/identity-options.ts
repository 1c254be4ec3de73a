/** What the identity checks need to know of the configuration. */
import type { IdentityOptions } from '@understudy/cluster/internal/machine';
import { otherUrls } from '../bootstrap/sources/flags.js';
import { adviceFor } from '../config/advice.js';
import type { Config } from '../config/config.js';

export function identityOptions(config: Config): IdentityOptions {
  const { dataDir, advertisePeerUrls: peerUrls, join, embedded, heartbeatIntervalMs, electionTimeoutMs } = config;
  // An outdated entry for this member names no other machine.
  const listed = config.initialCluster.flatMap((member) => (member.name === config.name ? [] : member.peerUrls));
  const ownUrls = [...peerUrls, ...config.advertiseClientUrls];
  return {
    dataDir,
    peerUrls,
    namedUrls: (join.length > 0 ? join : listed).filter((url) => !ownUrls.includes(url)),
    mayJoin: join.length > 0,
    hasDynamicAddresses: Boolean(config.statefulSet ?? config.bootstrap),
    arbiter: embedded,
    advice: adviceFor(config),
    restartUrls: join.length > 0 ? null : otherUrls(config),
    successors: successorsOf(config),
    heartbeatIntervalMs,
    electionTimeoutMs,
  };
}

function successorsOf({ embedded, statefulSet, clusterDir }: Config): IdentityOptions['successors'] {
  // Generations and the cluster record choose between two clusters while the members run.
  if (embedded || statefulSet) return 'ignored';
  return clusterDir ? 'trusted' : 'recorded';
}
