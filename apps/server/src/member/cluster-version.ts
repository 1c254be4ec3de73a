/** The versions that each member publishes in its record, and the version of etcd's API that follows from them. */
import type { MemberRecord, ProtocolRange } from '@understudy/cluster/internal/tables';
import { PROTOCOL_MAX, PROTOCOL_MIN } from '@understudy/transport-ws';
import { ETCD_API_VERSION, minorVersion, SERVER_VERSION } from '../version.js';

/** Releases that do not publish a version have this one. */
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

/** What a member publishes about its release. `limits` are the cluster versions that its directory and its flags allow. */
export function publishedProtocol(
  { protocol, addedAtMs }: MemberRecord,
  members: readonly MemberRecord[],
  limits: Record<'min' | 'max', number>,
): ProtocolRange {
  const isAsBootstrapped = protocol === null && (addedAtMs === 0 || wasBootstrappedWithThisRelease(members));
  const sinceMs = protocol?.max === PROTOCOL_MAX ? protocol.versions?.sinceMs : undefined;
  const versions = {
    min: Math.min(limits.min, limits.max),
    max: limits.max,
    sinceMs: sinceMs ?? (isAsBootstrapped ? 0 : Date.now()),
  };
  return { min: PROTOCOL_MIN, max: PROTOCOL_MAX, api: ETCD_API_VERSION, release: SERVER_VERSION, versions };
}

/** If true, a member that joins before the version is raised has no earlier release to downgrade to. */
function wasBootstrappedWithThisRelease(members: readonly MemberRecord[]): boolean {
  const published = members.filter(({ addedAtMs }) => addedAtMs === 0).flatMap(({ protocol }) => protocol ?? []);
  return (
    published.length > 0 && published.every(({ max, versions }) => max === PROTOCOL_MAX && versions?.sinceMs === 0)
  );
}
