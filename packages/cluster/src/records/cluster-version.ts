/**
 * The version of a cluster says which commands, messages and records its members may use. A release that adds one has the
 * next version. Until the cluster has raised its version, members use nothing that the last release would not read.
 *
 * 1. The first release.
 * 2. Logs in segments, checkpoints of leases.
 * 3. The version itself is stored and raised by a command.
 * 4. Leaving, the ring of events, backups, live migration, and value files.
 * 5. Members fetch records from each other to repair corruption. The state records where the backups are.
 * 6. Replicas raise their version by a command too. Their typed commands are transactions, and `initial` is used once.
 */

import { PROTOCOL_MAX } from '@understudy/transport-ws';
import type { MemberRecord, MemberVersions, ProtocolRange } from './member-record.js';

export const NEWEST_CLUSTER_VERSION: number = 6;
/** The highest version of the last release. No older release runs beside this one. */
const LAST_RELEASE_VERSION = 5;
/** The first version that a command can set. */
export const RAISED_SINCE = 3;
/** How long members can be downgraded after the last one was upgraded. */
export const DEFAULT_VERSION_DELAY_MS = 3_600_000;

/** The newest peer protocol of the release that brought each version. */
const PROTOCOLS = [1, 3, 4, 5, 6, 7] as const;
/**
 * What a machine publishes as its oldest protocol, although its connections need a newer one. It takes part in a cluster
 * of any version, and a leader promotes no machine whose range lacks `protocolOf` that version.
 */
export const OLDEST_PROTOCOL = PROTOCOLS[0];

/** The peer protocol that a machine must support to become a member of a cluster of this version. */
export function protocolOf(version: number): number {
  return PROTOCOLS[version - 1] as number;
}

/** Null if the member has never started. Stored records without `versions` show only the peer protocol. */
export function versionsOf({ protocol }: MemberRecord): MemberVersions | null {
  if (protocol === null) return null;
  if (protocol.versions !== undefined) return protocol.versions;
  const only = protocol.max > protocolOf(1) ? 2 : 1;
  return { min: only, max: only, sinceMs: 0 };
}

/** The highest version that the member supports. One that has never started may still start with the last release. */
export function highestVersionOf(member: MemberRecord): number {
  return versionsOf(member)?.max ?? LAST_RELEASE_VERSION;
}

/** The newest version that all members support; 0 without members. */
export function commonVersion(members: readonly MemberRecord[]): number {
  return members.length === 0 ? 0 : Math.min(...members.map(highestVersionOf));
}

/** What a host publishes about its own code. */
export type PublishedCode = Pick<ProtocolRange, 'api' | 'release' | 'app'>;

/** What a member publishes about its release. `limits` are the versions that its directory and its settings allow. */
export function publishedProtocol(
  { protocol, addedAtMs }: MemberRecord,
  members: readonly MemberRecord[],
  code: PublishedCode,
  limits: Record<'min' | 'max', number>,
): ProtocolRange {
  const isAsBootstrapped = protocol === null && (addedAtMs === 0 || wasBootstrappedWithThisRelease(members));
  const isSameRelease = protocol?.max === PROTOCOL_MAX && protocol.release === code.release;
  const sinceMs = isSameRelease ? protocol.versions?.sinceMs : undefined;
  const versions = {
    min: Math.min(limits.min, limits.max),
    max: limits.max,
    sinceMs: sinceMs ?? (isAsBootstrapped ? 0 : Date.now()),
  };
  return { min: OLDEST_PROTOCOL, max: PROTOCOL_MAX, ...code, versions };
}

/** If true, a member that joins before the version is raised has no earlier release to downgrade to. */
function wasBootstrappedWithThisRelease(members: readonly MemberRecord[]): boolean {
  const published = members.filter(({ addedAtMs }) => addedAtMs === 0).flatMap(({ protocol }) => protocol ?? []);
  return (
    published.length > 0 && published.every(({ max, versions }) => max === PROTOCOL_MAX && versions?.sinceMs === 0)
  );
}
