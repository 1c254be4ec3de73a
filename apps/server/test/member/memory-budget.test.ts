import type { Mvcc, WriteSize } from '@understudy/mvcc';
import { AuthRoleAddRequest, AuthService, PutRequest } from '@understudy/protocol';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { authChange, commands } from '@understudy/state-machine';
import { beforeEach, describe, expect, it } from 'vitest';
import { memoryLimitOf } from '../../src/process/memory-limit.js';
import { openMemoryMvcc, roomOf } from '../memory-mvcc.js';

const MIB = 1024 * 1024;
const KEYS = 2000;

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

describe('a write that is large for another voter', () => {
  const ladder = { memoryLimits: [{ memberId: 2, heapBytes: MIB, totalBytes: MIB }] };
  const demand = (version: number, size: Partial<WriteSize>) => () =>
    roomOf(mvcc, undefined, { ladder, version }).demandOfVoters({
      responseBytes: 0,
      rewrittenBytes: 0,
      deletionBytes: 0,
      ...size,
    });

  it('by its answer is refused only while that voter may build every answer', () => {
    expect(demand(5, { responseBytes: MIB })).toThrow(/the answer would take .* member 0*2 has 0.5 MiB/);
    expect(demand(5, { responseBytes: MIB / 4 })).not.toThrow();
    expect(demand(6, { responseBytes: MIB })).not.toThrow();
  });

  it('by its deletions is refused if they do not fit beside the state, unless they are few', () => {
    expect(demand(6, { deletionBytes: MIB })).not.toThrow();
    mvcc.put(PutRequest.create({ key: Buffer.alloc(MIB, 'k') }));
    expect(demand(6, { deletionBytes: MIB / 2 })).toThrow(/the state and this deletion would take .* has 1.6 MiB/);
    expect(demand(6, { deletionBytes: MIB / 4 })).not.toThrow();
  });

  it('by the values that it writes again is always refused', () => {
    expect(demand(6, { rewrittenBytes: MIB })).toThrow('the values that ignore_value keeps would take');
    expect(demand(6, { rewrittenBytes: MIB / 4 })).not.toThrow();
  });
});
