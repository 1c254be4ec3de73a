/** The configuration changes that an operator's commands make. The leader proposes them; a what-if tries them. Pure. */
import type { AddRequest } from '@understudy/membership';
import { type ConfChange, ConfChangeType } from '@understudy/raft-core';
import type { ConfChangeContext } from '../records/conf-change-context.js';
import { type MemberRecord, newMemberRecord } from '../records/member-record.js';
import { changeOf } from './planned-change.js';

type Given = 'addedAs' | 'zone' | 'promotion' | 'triggers' | 'replaces';

export interface NewMember extends Partial<Pick<MemberRecord, Given>> {
  readonly role: AddRequest['role'];
  readonly peerUrls: readonly string[];
}

export function addition(
  { role, ...given }: NewMember & Pick<MemberRecord, 'id' | 'addedAtMs'>,
  policyVersion: number,
): ConfChange {
  const promotion = role === 'join' ? 'join' : (given.promotion ?? 'manual');
  const record = newMemberRecord({ ...given, reader: role === 'reader', promotion });
  return role === 'voter' ? promotionToVoter(record, policyVersion) : single(ConfChangeType.AddLearnerNode, record);
}

/** A voter that an operator has made is pinned until the size is set again. */
export function promotionToVoter(record: MemberRecord, policyVersion: number): ConfChange {
  return single(ConfChangeType.AddNode, { ...record, pinnedAtVersion: policyVersion });
}

/** The learner no longer replaces anyone; otherwise it would be promoted again. */
export function demotion(record: MemberRecord): ConfChange {
  const asLearner = { promotion: 'manual', triggers: {}, pinnedAtVersion: null, replaces: 0 } as const;
  return single(ConfChangeType.AddLearnerNode, { ...record, ...asLearner });
}

export function removal(record: MemberRecord): ConfChange {
  return single(ConfChangeType.RemoveNode, record, { withdrawn: true });
}

export function urlUpdate(record: MemberRecord, peerUrls: readonly string[]): ConfChange {
  return single(ConfChangeType.UpdateNode, { ...record, peerUrls });
}

function single(type: ConfChangeType, record: MemberRecord, context: Partial<ConfChangeContext> = {}): ConfChange {
  return changeOf([{ type, nodeId: record.id }], { members: [record], ...context });
}
