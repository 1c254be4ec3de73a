/** The configuration changes that an operator's commands make. The leader proposes them; a what-if tries them. Pure. */
import type { AddRequest } from '@understudy/membership';
import { type ConfChange, ConfChangeType } from '@understudy/raft-core';
import type { ConfChangeContext } from '../records/conf-change-context.js';
import { type MemberRecord, newMemberRecord } from '../records/member-record.js';
import type { ClusterTables } from '../tables/conf-changes.js';
import { changeOf, recordOf } from './planned-change.js';

type Given = 'addedAs' | 'zone' | 'promotion' | 'triggers' | 'replaces';

export interface NewMember extends Partial<Pick<MemberRecord, Given>> {
  readonly role: AddRequest['role'];
  readonly peerUrls: readonly string[];
}

export type OperatorCommand =
  | ({ readonly type: 'add'; readonly id: number; readonly addedAtMs: number } & NewMember)
  | { readonly type: 'promote' | 'demote' | 'remove'; readonly id: number }
  | { readonly type: 'update'; readonly id: number; readonly peerUrls: readonly string[] };

/** The learner no longer replaces anyone; otherwise it would be promoted again. */
const DEMOTED = { promotion: 'manual', triggers: {}, pinnedAtVersion: null, replaces: 0 } as const;

/** Unless the command adds a member, the tables must have it. */
export function operatorChange(command: OperatorCommand, tables: ClusterTables): ConfChange {
  if (command.type === 'add') {
    const { type: _type, role, ...given } = command;
    const promotion = role === 'join' ? 'join' : (given.promotion ?? 'manual');
    const added = newMemberRecord({ ...given, reader: role === 'reader', promotion });
    return role === 'voter' ? promotionToVoter(added, tables) : single(ConfChangeType.AddLearnerNode, added);
  }
  const record = recordOf(tables, command.id);
  switch (command.type) {
    case 'promote':
      return promotionToVoter(record, tables);
    case 'demote':
      return single(ConfChangeType.AddLearnerNode, { ...record, ...DEMOTED });
    case 'remove':
      return single(ConfChangeType.RemoveNode, record, { withdrawn: true });
    case 'update':
      return single(ConfChangeType.UpdateNode, { ...record, peerUrls: command.peerUrls });
  }
}

/** A voter that an operator has made is pinned until the size is set again. */
function promotionToVoter(record: MemberRecord, { ladder }: ClusterTables): ConfChange {
  return single(ConfChangeType.AddNode, { ...record, pinnedAtVersion: ladder.policyVersion });
}

function single(type: ConfChangeType, record: MemberRecord, context: Partial<ConfChangeContext> = {}): ConfChange {
  return changeOf([{ type, nodeId: record.id }], { members: [record], ...context });
}
