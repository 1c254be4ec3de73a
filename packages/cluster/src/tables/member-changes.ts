/**
 * Applies a committed configuration change to the table of members, and refuses changes that are no longer valid
 * because the table has changed since they were proposed. Depends on nothing but the change and the table, so that
 * every member gets the same result.
 */
import { type ConfChange, ConfChangeType, type ConfState } from '@understudy/raft-core';
import { decodeConfChangeContext } from '../records/conf-change-context.js';
import type { MemberRecord } from '../records/member-record.js';
import type { AutomationTable } from './automation-table.js';
import type { MemberTable } from './member-table.js';

/** The reason to refuse the change; null to apply it. */
export function refuseConfChange(change: ConfChange, table: MemberTable): string | null {
  const { members: records } = decodeConfChangeContext(change.context);
  for (const { type, nodeId } of change.changes) {
    const known = table.get(nodeId);
    const record = records.find((candidate) => candidate.id === nodeId);
    if (type === ConfChangeType.AddNode || type === ConfChangeType.AddLearnerNode) {
      if (table.wasRemoved(nodeId)) return `member ${nodeId} was removed, and ids never come back`;
      if (known !== undefined) continue;
      if (record === undefined) return `member ${nodeId} is added without a record`;
      const problem = refuseNewcomer(record, table);
      if (problem !== null) return problem;
    } else if (known === undefined) {
      return `member ${nodeId} does not exist`;
    } else if (type === ConfChangeType.UpdateNode) {
      if (record === undefined) return `member ${nodeId} is updated without a record`;
      const taken = urlOwner(record, table);
      if (taken !== null) return `peer URL ${taken} belongs to another member`;
    }
  }
  return null;
}

function refuseNewcomer(record: MemberRecord, table: MemberTable): string | null {
  const taken = urlOwner(record, table);
  if (taken !== null) return `peer URL ${taken} belongs to another member`;
  const { registration } = record;
  if (registration === '') return null;
  const twin = table.list().find((member) => member.registration === registration);
  return twin === undefined ? null : `standby ${registration} is member ${twin.id} already`;
}

/** `confState` is the configuration that the change led to. */
export function applyMemberChanges(change: ConfChange, table: MemberTable, { votersOutgoing }: ConfState): void {
  const { members: records } = decodeConfChangeContext(change.context);
  for (const { type, nodeId } of change.changes) {
    const known = table.get(nodeId);
    const record = records.find((candidate) => candidate.id === nodeId);
    if (type === ConfChangeType.RemoveNode) {
      if (known !== undefined) table.beginRemoval(nodeId);
    } else if (record !== undefined && known === undefined) {
      if (type !== ConfChangeType.UpdateNode) table.put(record);
    } else if (record !== undefined && known !== undefined) {
      table.put(
        type === ConfChangeType.UpdateNode ? { ...known, peerUrls: record.peerUrls } : changedRole(known, record),
      );
    }
  }
  table.removeLeft(votersOutgoing);
}

export function recordAutomaticRemoval(change: ConfChange, ladder: AutomationTable): void {
  const { automaticAtMs } = decodeConfChangeContext(change.context);
  const removed = change.changes.filter(({ type }) => type === ConfChangeType.RemoveNode).map(({ nodeId }) => nodeId);
  if (automaticAtMs !== undefined && removed.length > 0) {
    ladder.recordRemoval({ atMs: automaticAtMs, memberIds: removed });
  }
}

/** A promotion or demotion replaces the fields about the role. Fields that the member has published stay. */
function changedRole(known: MemberRecord, update: MemberRecord): MemberRecord {
  const { promotion, triggers, reader, replaces, pinnedAtVersion } = update;
  return { ...known, promotion, triggers, reader, replaces, pinnedAtVersion };
}

/** A peer URL of `record` that another member has; null if there is none. */
function urlOwner(record: MemberRecord, table: MemberTable): string | null {
  for (const member of table.list()) {
    if (member.id === record.id) continue;
    const url = member.peerUrls.find((candidate) => record.peerUrls.includes(candidate));
    if (url !== undefined) return url;
  }
  return null;
}
