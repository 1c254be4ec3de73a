/**
 * Applies a committed configuration change to the registry of standbys, and refuses activations that are no longer
 * valid. Depends on nothing but the change and the tables, so that every member gets the same result.
 */
import { type ConfChange, ConfChangeType } from '@understudy/raft-core';
import { decodeConfChangeContext } from '../records/conf-change-context.js';
import type { MemberTable } from './member-table.js';
import type { StandbyTable } from './standby-table.js';

/** From this cluster version on, a history belongs to a name, and only the automation's activations can fail. */
export const NAMED_HISTORY_SINCE = 5;

/** The reason to refuse the change; null to apply it. */
export function refuseActivation(change: ConfChange, standbys: StandbyTable): string | null {
  const { activation } = decodeConfChangeContext(change.context);
  return activation === undefined ? null : standbys.refuseActivation(activation.registration, activation.token);
}

/** `members` is the table before the change. */
export function recordStandbyChanges(
  change: ConfChange,
  members: MemberTable,
  standbys: StandbyTable,
  version: number,
): void {
  const { members: records, withdrawn = false, unwanted = false } = decodeConfChangeContext(change.context);
  standbys.becameMembers(records.filter(({ id }) => members.get(id) === undefined));
  for (const { type, nodeId } of change.changes) {
    const member = members.get(nodeId);
    if (member === undefined) continue;
    if (type === ConfChangeType.AddNode) standbys.memberPromoted(member);
    if (type !== ConfChangeType.RemoveNode) continue;
    const isNamed = version >= NAMED_HISTORY_SINCE;
    standbys.memberRemoved(member, withdrawn, unwanted || (isNamed && member.origin === 'operator'));
    if (isNamed) standbys.nameHistory(member);
  }
}
