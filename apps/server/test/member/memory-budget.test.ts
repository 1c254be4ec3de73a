import type { Mvcc } from '@understudy/mvcc';
import {
  AuthRoleAddRequest,
  AuthService,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  SortOrder,
  TxnRequest,
} from '@understudy/protocol';
import { runTask } from '@understudy/protocol/internal';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { authChange, commands } from '@understudy/state-machine';
import { beforeEach, describe, expect, it } from 'vitest';
import { readTxn } from '../../src/kv/read-txn.js';
import type { Member } from '../../src/member/member.js';
import { memoryLimitOf } from '../../src/process/memory-limit.js';
import { openMemoryMvcc, roomOf } from '../memory-mvcc.js';

const MIB = 1024 * 1024;
const KEYS = 2000;
const all = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const ranges = (count: number, more: Partial<RangeRequest> = {}): TxnRequest =>
  TxnRequest.create({ success: new Array(count).fill({ requestRange: RangeRequest.create({ ...all, ...more }) }) });

let mvcc: Mvcc;

beforeEach(async () => {
  ({ mvcc } = await openMemoryMvcc());
  mvcc.leaseGrant(7n, 60);
  for (let at = 0; at < KEYS; at++) mvcc.put(PutRequest.create({ key: Buffer.from(`k${at}`), lease: 7n }));
});

describe('the limit of a process', () => {
  const heapOf = (heapMib: number, options: string): number =>
    memoryLimitOf({ heapBytes: heapMib * MIB, totalBytes: 8192 * MIB, options }).heapBytes / MIB;

  it('leaves out the young generation, however the sizes were set', () => {
    expect(heapOf(224, '--max-old-space-size=64 --max_old_space_size=32')).toBe(4);
    expect(heapOf(4288, '--max-old-space-size=0')).toBe((4096 - 24) / 2);
    expect(heapOf(1024, '--max-semi-space-size=128')).toBe((640 - 24) / 2);
  });

  it('follows the memory of a container, and leaves room for something in the smallest', () => {
    const limit = (mib: number): number =>
      memoryLimitOf({ heapBytes: MIB, totalBytes: mib * MIB, options: '' }).totalBytes;
    expect([limit(512) / MIB, limit(128) / MIB, heapOf(20, '')]).toEqual([176, 16, 2]);
  });
});

describe('a state that is too large', () => {
  it.each([
    [{ heapBytes: 45_000, totalBytes: MIB }, /of heap, and member alone has .* --max-old-space-size/],
    [{ heapBytes: MIB, totalBytes: 170_000 }, /of memory, and member alone has .* more memory/],
  ])('for %j has room again after a deletion and a compaction', (limit, reason) => {
    const room = roomOf(mvcc, limit);
    expect(room.hasRoom()).toBe(false);
    expect(room.shortage()).toMatch(reason);
    mvcc.leaseRevoke(7n);
    mvcc.compact(mvcc.revision);
    while (mvcc.step());
    expect(room.hasRoom()).toBe(true);
  });

  it('for another member stops writes only if that member votes', () => {
    const ladder = { memoryLimits: [{ memberId: 2, heapBytes: 1000, totalBytes: MIB }] };
    const hasSpace = (learners: number[]): boolean =>
      roomOf(mvcc, undefined, { ladder, confState: { ...EMPTY_CONF_STATE, learners } }).hasRoom();
    expect([hasSpace([]), hasSpace([2])]).toEqual([false, true]);
  });

  it('for this learner stops no write, but is reported', () => {
    const confState = { ...EMPTY_CONF_STATE, learners: [1] };
    const budget = roomOf(mvcc, { heapBytes: 1000, totalBytes: MIB }, { confState });
    expect(budget.hasRoom()).toBe(true);
    expect(budget.ownShortage()).toContain('--max-old-space-size');
  });

  it('takes no more roles, but lets them be deleted', () => {
    const room = roomOf(mvcc, { heapBytes: 50_000, totalBytes: MIB });
    const { roleAdd, roleDelete } = AuthService.methods;
    const adding = authChange(roleAdd, AuthRoleAddRequest.create({ name: 'r' }));
    expect(room.refusal(commands.changeAuth, adding)?.text).toContain('database space exceeded');
    expect(room.refusal(commands.changeAuth, authChange(roleDelete, { role: 'r' }))).toBeNull();
  });
});

it('users and roles have a limit of their own, whatever the heap', () => {
  const adding = authChange(AuthService.methods.roleAdd, AuthRoleAddRequest.create({ name: 'r' }));
  const room = roomOf(mvcc);
  let roles = 0;
  while (roles < 100 && room.refusal(commands.changeAuth, adding) === null) mvcc.auth.addRole(`${roles++}`.padEnd(MIB));
  expect(roles).toBe(32);
});

describe('an answer that would not fit', () => {
  const limit = { heapBytes: 4 * MIB, totalBytes: 64 * MIB };
  const refused = /the answer would take .* member alone has/;

  it('is refused before a write is proposed', () => {
    const room = roomOf(mvcc, limit);
    expect(room.refusal(commands.txn, ranges(1))).toBeNull();
    expect(room.refusal(commands.txn, ranges(100, { limit: 10 }))).toBeNull();
    expect(room.refusal(commands.txn, ranges(100))?.text).toMatch(refused);
    const small = roomOf(mvcc, { ...limit, heapBytes: MIB });
    expect(small.refusal(commands.deleteRange, DeleteRangeRequest.create(all))).toBeNull();
    expect(small.refusal(commands.deleteRange, DeleteRangeRequest.create({ ...all, prevKv: true }))?.text).toMatch(
      refused,
    );
  });

  it('is refused if it has one large value many times', () => {
    mvcc.put(PutRequest.create({ key: all.key, value: new Uint8Array(MIB) }));
    const request = ranges(100, { rangeEnd: new Uint8Array(0) });
    expect(roomOf(mvcc, limit).refusal(commands.txn, request)?.text).toMatch(refused);
  });

  it.each([
    ['many ranges', ranges(100), limit],
    [
      'a sorted range',
      ranges(1, { sortOrder: SortOrder.DESCEND, sortTarget: 3, keysOnly: true }),
      { ...limit, heapBytes: MIB / 2 },
    ],
  ])('ends a read of %s, and leaves nothing open', async (_name, request, memoryLimit) => {
    const member = { state: { mvcc }, memory: roomOf(mvcc, memoryLimit), header: () => ({}) } as unknown as Member;
    await expect(runTask({}, readTxn(member, request))).rejects.toThrow(refused);
    expect(mvcc.stats().readers).toBe(0);
  });

  it('is not refused for the keys that a sorted range with a limit passes over', async () => {
    const memory = roomOf(mvcc, { ...limit, heapBytes: MIB / 8 });
    const member = { state: { mvcc }, memory, header: () => ({}) } as unknown as Member;
    const request = ranges(1, { sortOrder: SortOrder.DESCEND, sortTarget: 3, limit: 1 });
    const answer = await runTask({}, readTxn(member, request));
    expect(answer).toMatchObject({ responses: [{ responseRange: { kvs: [{}], more: true } }] });
  });

  it('is refused if it lists the keys of a large lease', () => {
    expect(() => roomOf(mvcc, limit).demandForKeysOf(7n)).not.toThrow();
    expect(() => roomOf(mvcc, { ...limit, heapBytes: MIB / 2 }).demandForKeysOf(7n)).toThrow(refused);
  });
});
