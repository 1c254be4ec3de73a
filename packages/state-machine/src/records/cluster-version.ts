/**
 * The version of a cluster says which commands, messages and records its members may use. Each release that adds one has
 * a new version. Until the cluster has raised its version, members use nothing that their former release would not read.
 *
 * 1. The first release.
 * 2. Logs in segments, checkpoints of leases.
 * 3. The version itself is stored and raised by a command.
 * 4. Leaving, the ring of events, backups, the move from etcd, and value files.
 * 5. Members fetch records from each other to repair corruption. The state records where the backups are.
 */

import type { MemberRecord, MemberVersions } from '@understudy/cluster/internal/tables';
import { CHECKPOINTS_SINCE } from './lease-checkpoints.js';

/** The type is not a literal, so that comparisons with any version compile against every release. */
export const NEWEST_CLUSTER_VERSION: number = 5;

/** Null if the member has never started. Releases before version 3 publish only their peer protocol. */
export function versionsOf({ protocol }: MemberRecord): MemberVersions | null {
  if (protocol === null) return null;
  if (protocol.versions !== undefined) return protocol.versions;
  const only = protocol.max >= CHECKPOINTS_SINCE ? 2 : 1;
  return { min: only, max: only, sinceMs: 0 };
}

/**
 * The version of a cluster that has not stored one: that of the oldest release that a member runs or may go back to.
 */
export function impliedVersion(members: readonly MemberRecord[]): number {
  const oldest = members.flatMap((member) => versionsOf(member)?.min ?? []);
  return oldest.length === 0 ? 1 : Math.min(2, ...oldest);
}

/** The newest version that all members support; 0 while one of them has not started. */
export function commonVersion(members: readonly MemberRecord[]): number {
  return members.length === 0 ? 0 : Math.min(...members.map((member) => versionsOf(member)?.max ?? 0));
}
