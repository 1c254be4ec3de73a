/**
 * Applies real changes to a copy of a model's tables, with the code that applies the log, and reads the result back.
 * Only the machines are modelled: a new member starts at once, and a removed one may register as a standby.
 */

import { roleOf } from '@understudy/cluster/internal/ladder';
import {
  applyChange,
  formatId,
  type MemberRecord,
  refuseChange,
  type StandbyRecord,
} from '@understudy/cluster/internal/tables';
import { MEMBER_DEFAULTS, type Policy, type Reservation, trackMember } from '@understudy/membership';
import { StatusCode } from '@understudy/protocol';
import { type ConfChange, isJoint, LEAVE_JOINT, nextConfState } from '@understudy/raft-core';
import { copyTables, type Tables } from '@understudy/state-machine';
import { refusal } from './machines.js';
import type { Model, ModelMember, ModelStandby } from './model.js';

/** The name of a new member whose machine is not known. */
export const NEW_MEMBER = 'the new member';
/** The key of such a member. */
export const NEW_KEY = 'new';

export function withTables(model: Model, change: (tables: Tables) => void): Model {
  const tables = copyTables(model.tables);
  change(tables);
  const members = tables.members
    .list()
    .map((record) => memberFrom(record, { ...model, tables }))
    .filter(({ role }) => role !== 'standby');
  const standbys = model.standbys.flatMap((standby) => {
    const record = tables.standbys.get(formatId(standby.registrationId));
    return record === undefined || members.some(({ key }) => key === standby.key) ? [] : [standbyFrom(record, standby)];
  });
  const alarms = model.alarms.filter(({ memberId }) => members.some(({ id }) => id === memberId));
  const removals = tables.ladder.removals
    .filter((removal) => !model.tables.ladder.removals.includes(removal))
    .map(({ memberIds }) => ({ atMs: model.nowMs, memberIds }));
  return { ...model, tables, members, standbys, alarms, removals: [...model.removals, ...removals] };
}

/** A joint configuration is left at once. Throws an RpcError if the cluster would refuse the change. */
export function withChange(model: Model, change: ConfChange): Model {
  const changed = settled(applied(settled(model), change));
  const removed = model.members.filter(({ id }) => changed.tables.members.wasRemoved(id));
  return removed.filter((member) => standsBy(model, member)).reduce(registered, changed);
}

/** A size that is set ends the protection of voters that an operator has made. */
export function withPolicy(model: Model, policy: Policy, setsSize: boolean): Model {
  const set = setsSize ? { activeSize: policy.activeSize } : {};
  return withTables({ ...model, policy }, ({ ladder }) => ladder.setPolicy({ version: null, set, reset: [] }));
}

/** The standby that would start as a member with these URLs. */
export function standbyAt({ standbys }: Model, peerUrls: readonly string[]): ModelStandby | undefined {
  return standbys.find((one) => one.peerUrls.some((url) => peerUrls.includes(url)));
}

function settled(model: Model): Model {
  return isJoint(model.confState) ? applied(model, LEAVE_JOINT) : model;
}

function applied(model: Model, change: ConfChange): Model {
  const refused = (why: string) => refusal(StatusCode.FAILED_PRECONDITION, `a change would be refused: ${why}`);
  const why = refuseChange(change, model.tables);
  if (why !== null) throw refused(why);
  const next = nextConfState(model.confState, change);
  if (!next.ok) throw refused(next.reason);
  return withTables({ ...model, confState: next.confState }, (tables) => applyChange(change, tables, next.confState));
}

function memberFrom(record: MemberRecord, model: Model): ModelMember {
  const { id, peerUrls, promotion, triggers, origin, replaces } = record;
  const { ladder } = model.tables;
  return {
    ...(model.members.find((member) => member.id === id) ?? started(record, model)),
    ...{ id, peerUrls, promotion, triggers, origin, replaces },
    role: roleOf(record, model),
    draining: ladder.isDraining(id),
    pinned: ladder.isPinned(record),
  };
}

function standbyFrom({ drained, failedActivations, reservation }: StandbyRecord, standby: ModelStandby): ModelStandby {
  return { ...standby, drained, failedActivations, reservation: reservation as Reservation | null };
}

function started({ peerUrls, zone }: MemberRecord, model: Model): Omit<ModelMember, 'id' | 'role' | 'peerUrls'> {
  const { nowMs, policy, lastIndex, protocol } = model;
  const standby = standbyAt(model, peerUrls);
  const copying = { answers: true, replication: 'snapshot', match: 0 } as const;
  return {
    ...MEMBER_DEFAULTS,
    ...copying,
    key: standby?.key ?? NEW_KEY,
    name: standby?.name ?? NEW_MEMBER,
    zone: zone || (standby?.zone ?? ''),
    ordinal: standby?.ordinal ?? null,
    inspection: standby?.inspection,
    started: true,
    protocol: { min: protocol, max: protocol },
    addedAtMs: nowMs,
    inSyncAtMs: nowMs + model.copyMs,
    track: trackMember(undefined, copying, { ...policy, lastIndex }, nowMs),
  };
}

function standsBy({ replicas, removedStandBy }: Model, { leaving, ordinal, lost, answers }: ModelMember): boolean {
  const stops = leaving != null || (ordinal ?? -1) >= (replicas?.count ?? Number.POSITIVE_INFINITY);
  return !stops && (lost || (answers && removedStandBy));
}

function registered(model: Model, member: ModelMember): Model {
  const { key, name, peerUrls, zone, ordinal = null } = member;
  const protocol = member.protocol ?? { min: model.protocol, max: model.protocol };
  const registrationId = model.lastId + 1;
  const report = { name, peerUrls, zone, protocol, clientUrls: [], standbyOnly: false };
  const standby: ModelStandby = {
    ...report,
    ...{ key, ordinal, registrationId, connected: true, lastSeenMs: model.nowMs },
    ...{ drained: false, failedActivations: 0, reservation: null },
  };
  return withTables({ ...model, standbys: [...model.standbys, standby], lastId: registrationId }, (tables) =>
    tables.standbys.register({ standbys: [{ ...report, registration: formatId(registrationId) }] }, tables.members),
  );
}
