import { ConfChangeType, EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it } from 'vitest';
import { changeOf } from '../src/ladder/planned-change.js';
import { protocolOf } from '../src/records/cluster-version.js';
import { formatId } from '../src/records/member-id.js';
import { isLearner } from '../src/records/member-view.js';
import { CheckpointTables } from '../src/state/checkpoint.js';
import { applyChange, refuseChange } from '../src/tables/conf-changes.js';
import { tableCommands } from '../src/tables/table-commands.js';
import { PROTOCOL, recordOf } from './scripted-member.js';

const META = { index: 7, term: 3, confState: EMPTY_CONF_STATE };
const SILENCE = { id: 2, quietForMs: 5, silentForMs: 5, fallsAgoMs: [] };
const REMOVE = [{ type: ConfChangeType.RemoveNode, nodeId: 2 }];
const STANDBY = { ...recordOf(2), registration: formatId(0xaa), standbyOnly: false, protocol: PROTOCOL };

function withMember(): CheckpointTables {
  const tables = new CheckpointTables(null);
  tables.members.put(recordOf(2));
  return tables;
}

const reopened = (tables: CheckpointTables) => new CheckpointTables(tables.encode(META));

it('a checkpoint has every table, and loses the rows of a removed member', () => {
  const first = withMember();
  first.ladder.setPolicy({ version: 0, set: { paused: true }, reset: [] });
  first.ladder.setDrain({ id: 2, draining: true }, first.members);
  first.ladder.setSilences({ term: 3, silences: [SILENCE, { ...SILENCE, id: 9 }] }, 3, first.members);
  const second = reopened(first);
  expect([second.ladder.isDraining(2), second.ladder.silences]).toEqual([true, [SILENCE]]);
  applyChange(changeOf(REMOVE, { members: [], automaticAtMs: 5 }), second, EMPTY_CONF_STATE);
  second.standbys.register({ standbys: [STANDBY] }, second.members);
  const { ladder, members, standbys } = reopened(second);
  expect([members.list(), members.wasRemoved(2), ladder.isDraining(2), standbys.size]).toEqual([[], true, false, 1]);
  expect(ladder).toMatchObject({
    policyFields: { paused: true },
    silences: [],
    removals: [{ atMs: 5, memberIds: [2] }],
  });
});

it('a checkpoint of a later format is refused', () => {
  expect(() => new CheckpointTables(withMember().encode(META).with(0, 4))).toThrow('has version 4');
});

it.each([
  ['setPolicy', { version: 1, set: { paused: true }, reset: [] }, 'other-version'],
  ['setSilences', { term: 2, silences: [SILENCE] }, 'stale-term'],
  ['setDrain', { id: 9, draining: true }, 'unknown-member'],
  ['publishMember', recordOf(9), 'unknown-member'],
] as const)('an outdated %s changes nothing', (name, request, reason) => {
  const tables = withMember();
  expect(tableCommands[name].apply(request as never, tables, { term: 3 })).toEqual({ ok: false, reason });
  expect(tables.encode(META)).toEqual(withMember().encode(META));
});

it('a member publishes neither its peer URLs nor its role', () => {
  const tables = withMember();
  tableCommands.publishMember.apply(recordOf(2, { peerUrls: [], promotion: 'join' }), tables, { term: 3 });
  expect(tables.members.get(2)).toEqual(recordOf(2));
});

it('an activation without a reservation is refused', () => {
  const context = { members: [recordOf(4)], activation: { registration: formatId(0xaa), token: 5 } };
  const change = changeOf([{ type: ConfChangeType.AddLearnerNode, nodeId: 4 }], context);
  expect(refuseChange(change, withMember())).toContain('not registered');
});

it.each([
  [{ paused: true }, [], true],
  [{ activeSize: 3 }, [], false],
  [{}, ['activeSize'], false],
])('after setting %o and resetting %o, a voter is still pinned: %s', (set, reset, isPinned) => {
  const { ladder } = withMember();
  ladder.setPolicy({ version: null, set, reset });
  expect(ladder.isPinned(recordOf(2, { pinnedAtVersion: 0 }))).toBe(isPinned);
});

it.each([
  ['n2', true],
  ['other', false],
])('the machine %s at the address of a withdrawn member is drained: %s', (name, drained) => {
  const tables = withMember();
  applyChange(changeOf(REMOVE, { members: [], withdrawn: true }), tables, EMPTY_CONF_STATE);
  tableCommands.registerStandbys.apply({ standbys: [{ ...STANDBY, name }] }, tables, { term: 3 });
  expect(tables.standbys.list()).toMatchObject([{ drained }]);
});

it('a change of a request to leave outdates the plan', () => {
  const { ladder, members } = withMember();
  ladder.setLeave({ id: 2, mark: null }, members);
  expect(ladder.commands).toBe(1);
});

it('the cluster version, and the protocol that it requires, never fall', () => {
  const { ladder } = withMember();
  ladder.raiseVersion(3);
  expect([ladder.version, protocolOf(ladder.version)]).toEqual([5, 6]);
});

it('a voter that a joint configuration demotes is reported as a learner', () => {
  expect(isLearner({ ...EMPTY_CONF_STATE, votersOutgoing: [2], learnersNext: [2] }, 2)).toBe(true);
});
