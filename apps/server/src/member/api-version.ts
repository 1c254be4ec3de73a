/** The version of etcd's API that a cluster offers. */
import type { MemberRecord } from '@understudy/cluster/internal/tables';
import { ETCD_API_VERSION, minorVersion } from '../version.js';

/** The version of a member whose stored record has none. */
const UNPUBLISHED = '3.4.0';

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
