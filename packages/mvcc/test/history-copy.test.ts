import { describe, expect, it } from 'vitest';
import type { Mvcc, SnapshotChange } from '../src/index.js';
import { bytes, drain, flush, fresh, ok, open, putOf, Recorder, rangeOf, text, watchOf } from './harness.js';

const FAR = 5_000_000_000;

function put(key: string, modRevision: number, more: Partial<SnapshotChange> = {}): SnapshotChange {
  const change = { key: bytes(key), value: bytes(`${key}@${modRevision}`), modRevision, sub: 0, deleted: false };
  return { ...change, createRevision: modRevision, version: 1, lease: 0n, ...more };
}

const del = (key: string, modRevision: number, sub = 0) => put(key, modRevision, { deleted: true, sub });

function add(mvcc: Mvcc, hasCompacted: boolean, ...changes: SnapshotChange[]): void {
  for (const change of changes) expect(mvcc.copy.add(change, hasCompacted)).toBeNull();
}

function all(mvcc: Mvcc): string[] {
  return ok(mvcc.range(rangeOf('\0', '\0'))).kvs.map((kv) => `${text(kv.value)} v${kv.version} c${kv.createRevision}`);
}

describe('a copy of another history', () => {
  it('keeps revisions and versions across gaps, flushes within a revision, and a restart', async () => {
    const { mvcc, store } = await fresh();
    add(mvcc, true, put('a', 7, { createRevision: 3, version: 4, sub: 2 }), put('gone', 9), del('gone', 11));
    ok(mvcc.compact(11));
    drain(mvcc);
    mvcc.copy.raiseRevision(FAR);
    add(mvcc, false, put('b', FAR + 1));
    await flush(mvcc, store);
    add(mvcc, false, put('c', FAR + 1, { sub: 1 }));
    ok(mvcc.put(putOf('a', 'own')));
    const expected = ['own v5 c3', `b@${FAR + 1} v1 c${FAR + 1}`, `c@${FAR + 1} v1 c${FAR + 1}`];
    expect([mvcc.revision, all(mvcc)]).toEqual([FAR + 2, expected]);
    const again = await open(store, await flush(mvcc, store));
    expect([again.revision, all(again), again.hashKv(0)]).toEqual([FAR + 2, expected, mvcc.hashKv(0)]);
  });

  it('is watched from a compacted revision that lacks some of its changes', async () => {
    const { mvcc, store } = await fresh();
    add(mvcc, true, put('a', 7, { sub: 1 }), put('b', 7, { sub: 3 }));
    ok(mvcc.compact(7));
    add(mvcc, false, put('c', 8));
    const again = await open(store, await flush(mvcc, store), { onFailure: () => undefined });
    const sink = new Recorder();
    ok(again.watch(watchOf('a', 'z', { startRevision: 7 }), sink));
    drain(again);
    await expect.poll(() => sink.received).toEqual(['put a=a@7@7', 'put b=b@7@7', 'put c=c@8@8']);
  });

  it.each([
    [put('a', 6), /version 1 since revision 6, and the next is 2 since 5/],
    [put('b', 6, { version: 2 }), /the next is 1 since 6/],
    [del('b', 6), /does not exist/],
    [put('b', 4), /out of order/],
    [put('a', 5, { version: 2 }), /out of order/],
    [put('', 6), /no key/],
    [put('b', 6, { sub: 2 ** 31 }), /out of range/],
    [put('b', 6, { createRevision: 7 }), /create revision 7/],
  ])('refuses a change that cannot be the next, and changes nothing: %#', async (change, fault) => {
    const { mvcc } = await fresh();
    add(mvcc, false, put('a', 5));
    expect(mvcc.copy.add(change, false)).toMatch(fault);
    expect([mvcc.revision, mvcc.stats().records]).toEqual([5, 1]);
  });

  it('reaches a watch once it is flushed, and asks for that flush', async () => {
    const { mvcc, store } = await fresh();
    const seen = new Recorder();
    ok(mvcc.watch(watchOf('\0', '\0'), seen));
    add(mvcc, false, put('a', 2), del('a', 3));
    drain(mvcc);
    expect([seen.all, mvcc.awaitsFlush]).toEqual([[], true]);
    await flush(mvcc, store);
    await expect
      .poll(() => {
        drain(mvcc);
        return seen.all.map(({ kv }) => kv.modRevision);
      })
      .toEqual([2, 3]);
  });

  it('has a placeholder for a lease only while a key names it, and none in the end', async () => {
    const { mvcc, store } = await fresh();
    add(mvcc, false, put('a', 2, { lease: 1n }), put('b', 3, { lease: -2n }), put('orphan', 4, { lease: 3n }));
    add(mvcc, false, del('a', 5));
    expect(mvcc.leaseIds()).toEqual([-2n, 3n]);
    mvcc.copy.setLease(9n, 5);
    mvcc.copy.forgetLeases();
    expect([mvcc.copy.setLease(-2n, 60), mvcc.copy.setLease(4n, 70), mvcc.copy.setLease(5n, 0)]).toEqual([
      true,
      true,
      false,
    ]);
    mvcc.copy.dropPlaceholders();
    for (const state of [mvcc, await open(store, await flush(mvcc, store))]) {
      const leases = state.leaseIds().map((id) => [id, state.lease(id)?.grantedTtl, state.lease(id)?.keys.map(text)]);
      expect(leases).toEqual([
        [-2n, 60, ['b']],
        [4n, 70, []],
      ]);
      expect(all(state)).toHaveLength(2);
    }
  });
});
