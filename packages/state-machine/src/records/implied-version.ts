/** A cluster stores its version from version 3 on. Until then, the version follows from the records of the members. */

import { type MemberRecord, versionsOf } from '@understudy/cluster/internal/tables';

/** The version of the oldest release that can open the directory of each member. */
export function impliedVersion(members: readonly MemberRecord[]): number {
  const oldest = members.flatMap((member) => versionsOf(member)?.min ?? []);
  return oldest.length === 0 ? 1 : Math.min(2, ...oldest);
}
