/** What the identity checks need to know of the configuration. */
import type { Config } from '../../config/config.js';

export interface IdentityOptions {
  readonly dataDir: string;
  readonly peerUrls: readonly string[];
  /** The other machines that the configuration names, by peer URLs or client URLs. */
  readonly namedUrls: readonly string[];
  /** It names them as a cluster to join, not as the initial members of a new one. */
  readonly mayJoin: boolean;
  /** An orchestrator assigns the addresses, and a name server lists them. */
  readonly hasDynamicAddresses: boolean;
  readonly embedded: Config['embedded'];
  readonly electionTimeoutMs: number;
}

export function identityOptions(config: Config): IdentityOptions {
  const { dataDir, advertisePeerUrls: peerUrls, join, embedded, electionTimeoutMs } = config;
  // An outdated entry for this member names no other machine.
  const listed = config.initialCluster.flatMap((member) => (member.name === config.name ? [] : member.peerUrls));
  const ownUrls = [...peerUrls, ...config.advertiseClientUrls];
  return {
    dataDir,
    peerUrls,
    namedUrls: (join.length > 0 ? join : listed).filter((url) => !ownUrls.includes(url)),
    mayJoin: join.length > 0,
    hasDynamicAddresses: Boolean(config.statefulSet ?? config.bootstrap),
    embedded,
    electionTimeoutMs,
  };
}
