/**
 * Converts a planned change of the configuration to the entry that makes it, from the replicated tables alone. An
 * operator's decisions about a place or a machine are kept: a replacement inherits the pin of its voter, and a machine
 * that the operator wants out is marked, so that the automation does not activate it.
 */

import {
  type ActivateAction,
  type ConfigAction,
  type RemoveAction,
  type SwapAction,
  takesPlaceOf,
} from '@understudy/membership';
import { type ConfChange, ConfChangeTransition, ConfChangeType } from '@understudy/raft-core';
import { type ConfChangeContext, encodeConfChangeContext } from '../records/conf-change-context.js';
import { formatId, randomId } from '../records/member-id.js';
import { type MemberRecord, newMemberRecord } from '../records/member-record.js';
import type { ClusterTables } from '../tables/conf-changes.js';
import type { MemberTable } from '../tables/member-table.js';

type Changes = ConfChange['changes'];

/** The cluster version that has the mark `unwanted`. */
const UNWANTED_SINCE = 4;

export function plannedChange(action: ConfigAction, tables: ClusterTables, idAndClock: IdAndClock): ConfChange {
  switch (action.type) {
    case 'promote':
      return changeOf(
        action.memberIds.map((nodeId) => ({ type: ConfChangeType.AddNode, nodeId })),
        { members: action.memberIds.map((id) => promoted(id, tables)) },
      );
    case 'swap':
      return swap(action, tables);
    case 'remove':
      return remove(action, tables, idAndClock);
    case 'activate':
      return activate(action, tables, idAndClock);
  }
}

/**
 * The mark of a machine that an operator wants out counts for a whole entry. If that is one of two, it becomes a
 * learner in this step, and leaves with the next.
 */
function remove(
  { memberIds, automatic, cause }: RemoveAction,
  tables: ClusterTables,
  idAndClock: IdAndClock,
): ConfChange {
  const withdrawn = memberIds.filter((id) => isWithdrawn(id, tables));
  const isMixed = withdrawn.length > 0 && withdrawn.length < memberIds.length;
  const demoted = isMixed ? withdrawn : [];
  // Otherwise a replica that is scaled away while it catches up would be the last choice from then on.
  const isUnwanted = cause === 'left' || (cause === 'surplus' && !automatic);
  return changeOf(
    memberIds.map((nodeId) => ({
      type: demoted.includes(nodeId) ? ConfChangeType.AddLearnerNode : ConfChangeType.RemoveNode,
      nodeId,
    })),
    {
      members: demoted.map((id) => spare(recordOf(tables, id))),
      ...(automatic ? { automaticAtMs: idAndClock.epochMs() } : {}),
      ...(withdrawn.length > 0 && !isMixed ? { withdrawn: true } : {}),
      ...(isUnwanted && tables.ladder.version >= UNWANTED_SINCE ? { unwanted: true } : {}),
    },
  );
}

/**
 * An operator wants the member removed, whatever the cause of this removal: it is drained, or another was added to
 * replace it.
 */
function isWithdrawn(id: number, { members, ladder }: ClusterTables): boolean {
  const old = { id, draining: ladder.isDraining(id) };
  return old.draining || members.list().some((other) => takesPlaceOf(other, old));
}

function promoted(id: number, tables: ClusterTables): MemberRecord {
  const record = recordOf(tables, id);
  const old = tables.members.get(record.replaces);
  const inherits =
    old !== undefined && takesPlaceOf(record, { id: old.id, draining: tables.ladder.isDraining(old.id) });
  return inherits ? { ...record, pinnedAtVersion: record.pinnedAtVersion ?? old.pinnedAtVersion } : record;
}

/** A demoted member may be promoted again to fill a place, but never only because it is in sync. */
function spare(demoted: MemberRecord): MemberRecord {
  return { ...demoted, promotion: 'auto', triggers: { join: false }, pinnedAtVersion: null };
}

function swap({ promoteId, demoteId }: SwapAction, tables: ClusterTables): ConfChange {
  const demoted = recordOf(tables, demoteId);
  const { pinnedAtVersion } = demoted;
  // This tells a late replacement that its place is taken.
  const isBeingReplaced = tables.members.list().some((other) => takesPlaceOf(other, { id: demoteId, draining: false }));
  const place = { pinnedAtVersion, ...(isBeingReplaced && { replaces: demoteId }) };
  return changeOf(
    [
      { type: ConfChangeType.AddNode, nodeId: promoteId },
      { type: ConfChangeType.AddLearnerNode, nodeId: demoteId },
    ],
    { members: [{ ...recordOf(tables, promoteId), ...place }, spare(demoted)] },
  );
}

function activate(action: ActivateAction, { members, standbys }: ClusterTables, idAndClock: IdAndClock): ConfChange {
  const { token, purpose, forMemberId, promotion, triggers } = action;
  const registration = formatId(action.registrationId);
  const standby = standbys.get(registration);
  if (standby === undefined) throw new ActionDropped(`standby ${registration} is not registered any more`);
  const record = newMemberRecord({
    ...{ id: unusedId(members, idAndClock), peerUrls: standby.peerUrls, zone: standby.zone },
    ...{ origin: 'automation', addedAtMs: idAndClock.epochMs() },
    ...{ promotion, triggers, registration, replaces: purpose === 'drain' ? forMemberId : 0 },
  });
  return changeOf([{ type: ConfChangeType.AddLearnerNode, nodeId: record.id }], {
    members: [record],
    activation: { registration, token },
  });
}

export function changeOf(changes: Changes, context: ConfChangeContext): ConfChange {
  return { transition: ConfChangeTransition.Auto, changes, context: encodeConfChangeContext(context) };
}

export function recordOf({ members }: ClusterTables, id: number): MemberRecord {
  const record = members.get(id);
  if (record === undefined) throw new ActionDropped(`member ${formatId(id)} is gone`);
  return record;
}

/** Thrown before anything was proposed. */
export class ActionDropped extends Error {
  override readonly name = 'ActionDropped';
  readonly outcome = 'not-applied';
}

/** Values that make a change unique: ids that were never used, and the time of the change. */
export interface IdAndClock {
  readonly newId: () => number;
  /** Milliseconds since 1970. */
  readonly epochMs: () => number;
}

export const SYSTEM_ID_AND_CLOCK: IdAndClock = { newId: randomId, epochMs: () => Date.now() };

/** An id that no member has or had. */
export function unusedId(members: MemberTable, { newId }: IdAndClock): number {
  let id = newId();
  while (members.get(id) !== undefined || members.wasRemoved(id)) id = newId();
  return id;
}
