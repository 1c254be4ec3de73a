/**
 * What follows from the releases of the members, which each publishes in its record: the peer protocol that a new member
 * needs, and the version of etcd's API.
 */
import type { MemberRecord } from '@understudy/state-machine';
import { ETCD_API_VERSION, minorVersion } from '../version.js';

/** Releases that do not publish a version have this one. */
const UNPUBLISHED = '3.4.0';

/** The newest peer protocol of the release that brought each version of the cluster. */
const PROTOCOLS = [1, 3, 4, 5, 6] as const;

/** The peer protocol that a machine must support to become a member of a cluster of this version. */
export function protocolOf(version: number): number {
  return PROTOCOLS[version - 1] as number;
}

/**
 * The API version that every member supports, as in etcd: the lowest of their versions, without its patch. A member that
 * has never started does not count.
 */
export function clusterVersion(members: readonly MemberRecord[]): string {
  let lowest: string | null = null;
  for (const { protocol } of members) {
    if (protocol === null) continue;
    const version = minorVersion(protocol.api ?? UNPUBLISHED);
    if (lowest === null || minorOf(version) < minorOf(lowest)) lowest = version;
  }
  return lowest ?? minorVersion(ETCD_API_VERSION);
}

/** The minor number of an etcd 3 version. */
function minorOf(version: string): number {
  return Number(version.split('.')[1]);
}
