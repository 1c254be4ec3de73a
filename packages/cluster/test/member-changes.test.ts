import {
  type ConfChange,
  ConfChangeTransition,
  ConfChangeType,
  type ConfState,
  EMPTY_CONF_STATE,
  LEAVE_JOINT,
} from '@understudy/raft-core';
import type { StoreWrite } from '@understudy/store';
import { describe, expect, it } from 'vitest';
import { encodeConfChangeContext } from '../src/records/conf-change-context.js';
import { type MemberRecord, newMemberRecord } from '../src/records/member-record.js';
import { hasLeft } from '../src/tables/has-left.js';
import { applyMemberChanges, refuseConfChange } from '../src/tables/member-changes.js';
import { MemberTable } from '../src/tables/member-table.js';

const record = (id: number, url: string): MemberRecord => newMemberRecord({ id, peerUrls: [url] });

const change = (type: ConfChangeType, nodeId: number, records: readonly MemberRecord[] = []): ConfChange => ({
  transition: ConfChangeTransition.Auto,
  changes: [{ type, nodeId }],
  context: encodeConfChangeContext({ members: records }),
});

function tableOfOne(): MemberTable {
  const table = new MemberTable();
  applyMemberChanges(change(ConfChangeType.AddNode, 1, [record(1, 'http://a:1')]), table, EMPTY_CONF_STATE);
  return table;
}

/** The rows to write, by key. */
function rowsOf(table: MemberTable): Map<string, StoreWrite> {
  return new Map(table.takeWrites().map((write) => [Buffer.from(write.key).toString('hex'), write]));
}

function loaded(rows: ReadonlyMap<string, StoreWrite>): MemberTable {
  const table = new MemberTable();
  for (const write of rows.values()) if (write.type === 'put') table.load(write);
  return table;
}

describe('member changes', () => {
  it('keep the record of a promoted learner', () => {
    const table = tableOfOne();
    table.put({ ...record(2, 'http://b:1'), name: 'n2', directoryId: 'd' });
    applyMemberChanges(change(ConfChangeType.AddNode, 2, [record(2, 'http://b:1')]), table, EMPTY_CONF_STATE);
    expect(table.get(2)).toMatchObject({ name: 'n2', directoryId: 'd' });
  });

  it('never add a removed id again', () => {
    const table = tableOfOne();
    table.put(record(2, 'http://b:1'));
    applyMemberChanges(change(ConfChangeType.RemoveNode, 2), table, EMPTY_CONF_STATE);
    expect(table.get(2)).toBeUndefined();
    const again = change(ConfChangeType.AddLearnerNode, 2, [record(2, 'http://c:1')]);
    expect(refuseConfChange(again, table)).toMatch(/never come back/);
  });

  describe('voters that a joint configuration removes', () => {
    const joint: ConfState = { ...EMPTY_CONF_STATE, voters: [1], votersOutgoing: [1, 2, 3], autoLeave: true };
    const left: ConfState = { ...EMPTY_CONF_STATE, voters: [1] };
    const removal: ConfChange = {
      transition: ConfChangeTransition.Auto,
      changes: [2, 3].map((nodeId) => ({ type: ConfChangeType.RemoveNode, nodeId })),
      context: encodeConfChangeContext({ members: [] }),
    };
    const ids = (table: MemberTable): number[] => table.list().map(({ id }) => id);
    const haveLeft = (members: MemberTable, confState: ConfState): boolean[] =>
      [1, 2, 3].map((id) => hasLeft(id, { members, confState }));

    function inJointConfiguration(): MemberTable {
      const table = tableOfOne();
      table.put(record(2, 'http://b:1'));
      table.put(record(3, 'http://c:1'));
      applyMemberChanges(removal, table, joint);
      return table;
    }

    it('are members until the cluster leaves that configuration', () => {
      const table = inJointConfiguration();
      expect([ids(table), haveLeft(table, joint)]).toEqual([
        [1, 2, 3],
        [false, false, false],
      ]);
      applyMemberChanges(LEAVE_JOINT, table, left);
      expect([ids(table), haveLeft(table, left)]).toEqual([[1], [false, true, true]]);
    });

    it('are still members after a restart or a snapshot, with the record that they published last', () => {
      const table = inJointConfiguration();
      const rows = rowsOf(table);
      table.put({ ...record(3, 'http://c:1'), name: 'n3' });
      const again = loaded(new Map([...rows, ...rowsOf(table)]));
      expect(ids(again)).toEqual([1, 2, 3]);
      expect(again.get(3)?.name).toBe('n3');
      applyMemberChanges(LEAVE_JOINT, again, left);
      expect(ids(loaded(new Map([...rows, ...rowsOf(again)])))).toEqual([1]);
    });

    it('have not left even if an earlier release has marked them as removed', () => {
      const table = tableOfOne();
      for (const id of [2, 3]) table.remove(id);
      expect(haveLeft(table, joint)).toEqual([false, false, false]);
      expect(haveLeft(table, left)).toEqual([false, true, true]);
    });
  });

  it('are refused for a peer URL of another member, an unknown member, and a new member without a record', () => {
    const table = tableOfOne();
    const taken = change(ConfChangeType.AddNode, 2, [record(2, 'http://a:1')]);
    expect(refuseConfChange(taken, table)).toMatch(/belongs to another member/);
    expect(refuseConfChange(change(ConfChangeType.RemoveNode, 9), table)).toMatch(/does not exist/);
    expect(refuseConfChange(change(ConfChangeType.AddNode, 9), table)).toMatch(/without a record/);
    expect(refuseConfChange(change(ConfChangeType.RemoveNode, 1), table)).toBeNull();
  });

  it('are loaded from their rows, also for ids above 2^48', () => {
    const table = new MemberTable();
    const id = 2 ** 52 + 12345;
    table.put(record(id, 'http://a:1'));
    table.put(record(7, 'http://b:1'));
    table.remove(7);
    const loaded = new MemberTable();
    for (const write of table.takeWrites()) if (write.type === 'put') loaded.load(write);
    expect(loaded.list()).toEqual([record(id, 'http://a:1')]);
    expect(loaded.wasRemoved(7)).toBe(true);
    expect(table.takeWrites()).toEqual([]);
  });

  it('never make two members of one standby, and replace the fields about the role at a promotion', () => {
    const table = tableOfOne();
    const learner = { ...record(2, 'http://b:1'), registration: 'r2', promotion: 'failover' as const };
    applyMemberChanges(change(ConfChangeType.AddLearnerNode, 2, [learner]), table, EMPTY_CONF_STATE);
    const twin = { ...record(3, 'http://c:1'), registration: 'r2' };
    expect(refuseConfChange(change(ConfChangeType.AddLearnerNode, 3, [twin]), table)).toMatch(/standby r2/);
    expect(
      refuseConfChange(change(ConfChangeType.AddLearnerNode, 3, [{ ...twin, registration: 'r3' }]), table),
    ).toBeNull();
    table.put({ ...learner, name: 'n2', clientUrls: ['http://b:2'] });
    applyMemberChanges(
      change(ConfChangeType.AddNode, 2, [{ ...learner, promotion: 'manual' }]),
      table,
      EMPTY_CONF_STATE,
    );
    expect(table.get(2)).toMatchObject({
      name: 'n2',
      clientUrls: ['http://b:2'],
      promotion: 'manual',
      registration: 'r2',
    });
  });
});
