import type { Store } from '@understudy/store';
import { writeBatch } from '@understudy/store/testing';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { Mvcc, RecordsSum, SavedIndex } from '../src/index.js';
import { revisionKey } from '../src/records/record-key.js';
import {
  compareOf,
  deleteOf,
  drain,
  flush,
  fresh,
  ok,
  open,
  openOutcome,
  opPut,
  opTxn,
  prefix,
  putOf,
  Recorder,
  rangeOf,
  text,
  watchOf,
} from './harness.js';

/** By default, a piece has fewer versions than some keys. */
function save(mvcc: Mvcc, between: () => void = () => undefined, versionsAPiece = 3): Uint8Array[] {
  const walk = mvcc.saveIndex();
  const pieces: Uint8Array[] = [];
  for (let piece = walk.next(versionsAPiece); piece !== null; piece = walk.next(versionsAPiece)) {
    pieces.push(Uint8Array.from(piece));
    between();
  }
  walk.close();
  return pieces;
}

function kept(pieces: readonly Uint8Array[], dropLists?: readonly Uint8Array[]): SavedIndex {
  const index: SavedIndex = { read: (piece, done) => done(pieces[piece] ?? null) };
  return dropLists === undefined ? index : { ...index, readDropList: (list, done) => done(dropLists[list] ?? null) };
}

/** Flushes, and adds the list of what that has deleted. */
async function flushKeeping(mvcc: Mvcc, store: Store, dropLists: Uint8Array[]): Promise<RecordsSum> {
  const walk = mvcc.beginFlush();
  await writeBatch(store, walk.next(Number.POSITIVE_INFINITY), true);
  mvcc.flushed();
  const list = walk.dropList();
  if (list !== null) dropLists.push(list);
  return walk.sum;
}

/** Everything that a client can see. */
function contentOf(mvcc: Mvcc): unknown {
  const all = ok(mvcc.range(rangeOf('\0', '\0'))).kvs.map((kv) => ({
    ...kv,
    key: text(kv.key),
    value: text(kv.value),
  }));
  const history = Array.from({ length: mvcc.revision }, (_, i) => {
    const then = mvcc.range(rangeOf('\0', '\0', { revision: i + 1 }));
    return then.ok ? then.kvs.map(({ key, value, version }) => `${text(key)}=${text(value)} ${version}`) : then.reason;
  });
  const leases = mvcc.leaseIds().map((id) => ({ ...mvcc.lease(id), keys: mvcc.lease(id)?.keys.map(text) }));
  const { keys, records, bytes } = mvcc.stats();
  return {
    all,
    history,
    leases,
    hash: mvcc.hashKv(0),
    keys,
    records,
    bytes,
    memory: mvcc.memory(),
    sum: mvcc.recordsSum,
  };
}

/** Twenty keys with histories, deletions, leases and a transaction. */
async function written(): Promise<Awaited<ReturnType<typeof fresh>> & { sum: RecordsSum }> {
  const made = await fresh();
  const { mvcc, store } = made;
  ok(mvcc.leaseGrant(7n, 60));
  ok(mvcc.leaseGrant(-0x8000000000000000n, 60));
  for (let i = 0; i < 60; i++) {
    const lease = [0n, 0n, 7n, -0x8000000000000000n][i % 4] as bigint;
    ok(mvcc.put(putOf(`k\xff${(i * 7) % 20}`, `v${i}`, { lease })));
    if (i % 9 === 0) ok(mvcc.deleteRange(deleteOf(`k\xff${(i * 3) % 20}`)));
  }
  ok(mvcc.txn({ compare: [compareOf('none')], success: [opPut('a', '1'), opTxn([], [opPut('b', '2')])], failure: [] }));
  return { ...made, sum: await flush(mvcc, store) };
}

describe('an opening with a saved index', () => {
  it('gives the same state as one that reads every record', async () => {
    const { mvcc, store, sum } = await written();
    const savedIndex = kept(save(mvcc));
    const indexed = await open(store, sum, { savedIndex });
    expect(indexed.unread).not.toBeNull();
    expect(contentOf(indexed)).toEqual(contentOf(await open(store, sum)));
    expect(contentOf(indexed)).toEqual(contentOf(mvcc));
  });

  it('adds what was flushed since, also to keys that changed while the index was saved', async () => {
    const { mvcc, store } = await written();
    let count = 0;
    const savedIndex = kept(
      save(mvcc, () => {
        ok(mvcc.put(putOf(`k\xff${count++ % 20}`, 'during')));
        ok(mvcc.deleteRange(deleteOf(`k\xff${19 - (count % 20)}`)));
        ok(mvcc.put(putOf(`new${count}`, 'during')));
      }),
    );
    ok(mvcc.leaseRevoke(7n));
    const sum = await flush(mvcc, store);
    const indexed = await open(store, sum, { savedIndex });
    expect(indexed.unread).not.toBeNull();
    expect(contentOf(indexed)).toEqual(contentOf(mvcc));
  });

  it('has nothing of changes that a crash has undone, whatever was written in their place', async () => {
    const { mvcc, store, sum } = await written();
    for (let i = 0; i < 20; i++) ok(mvcc.put(putOf(`k\xff${i}`, 'lost')));
    const savedIndex = kept(save(mvcc, () => ok(mvcc.deleteRange(deleteOf('b')))));
    const afterCrash = await open(store, sum);
    while (afterCrash.revision <= mvcc.revision) ok(afterCrash.put(putOf('other', 'x')));
    const indexed = await open(store, await flush(afterCrash, store), { savedIndex });
    expect(indexed.unread).not.toBeNull();
    for (const each of [indexed, afterCrash]) ok(each.put(putOf('b', 'its second version')));
    expect(contentOf(indexed)).toEqual(contentOf(afterCrash));
  });

  it('ignores pieces of two saves, even if they have every version once', async () => {
    const { mvcc, store } = await written();
    const earlier = save(mvcc);
    ok(mvcc.put(putOf('z', 'the last key')));
    const sum = await flush(mvcc, store);
    const later = save(mvcc);
    const mixtures = [earlier.with(0, later[0] as Uint8Array), later.with(0, earlier[0] as Uint8Array)];
    for (const size of [2, 4]) mixtures.push(later.with(1, save(mvcc, undefined, size)[1] as Uint8Array));
    for (const pieces of mixtures) {
      const opened = await open(store, sum, { savedIndex: kept(pieces) });
      expect(opened.unread).toBeNull();
      expect(contentOf(opened)).toEqual(contentOf(mvcc));
    }
  });

  it('ignores an index from before a compaction, and uses one from after it', async () => {
    const { mvcc, store } = await written();
    const before = kept(save(mvcc));
    ok(mvcc.compact(mvcc.revision - 5));
    drain(mvcc);
    const sum = await flush(mvcc, store);
    const after = kept(save(mvcc));
    const whole = contentOf(await open(store, sum));
    const stale = await open(store, sum, { savedIndex: before });
    expect(stale.unread).toBeNull();
    expect(contentOf(stale)).toEqual(whole);
    const indexed = await open(store, sum, { savedIndex: after });
    expect(indexed.unread).not.toBeNull();
    expect(contentOf(indexed)).toEqual(whole);
  });

  it('ignores an index that is missing, cut, mixed up, or has any flipped bit', async () => {
    const { mvcc, store, sum } = await written();
    const pieces = save(mvcc);
    const whole = contentOf(mvcc);
    const second = pieces[1] as Uint8Array;
    const bad: Uint8Array[][] = [[], pieces.slice(0, -1), pieces.slice(1), [second, ...pieces.slice(1)]];
    for (let at = 0; at < second.length; at += 17) {
      const flipped = Uint8Array.from(second);
      flipped[at] = (flipped[at] as number) ^ 4;
      bad.push(pieces.with(1, flipped));
    }
    for (const changed of bad) {
      const opened = await open(store, sum, { savedIndex: kept(changed) });
      expect(opened.unread).toBeNull();
      expect(contentOf(opened)).toEqual(whole);
    }
  });

  it('ignores the index of another state', async () => {
    const { store, sum } = await written();
    const other = await fresh();
    ok(other.mvcc.put(putOf('foreign', 'x')));
    await flush(other.mvcc, other.store);
    const opened = await open(store, sum, { savedIndex: kept(save(other.mvcc)) });
    expect(opened.unread).toBeNull();
    expect(ok(opened.range(rangeOf('foreign'))).count).toBe(0);
  });

  it('finds damage in records since the index at once', async () => {
    const { mvcc, store } = await written();
    const savedIndex = kept(save(mvcc));
    ok(mvcc.put(putOf('later', 'x')));
    const sum = await flush(mvcc, store);
    await damage(store, mvcc.revision);
    expect(await openOutcome(store, sum, { savedIndex })).toMatchObject({ ok: false, damage: { kind: 'bad-record' } });
  });
});

describe('a saved index with the lists of what was deleted since', () => {
  const key = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f\xff');
  const action = fc.record({
    kind: fc.constantFrom(
      'put',
      'put',
      'lease',
      'twice',
      'delete',
      'revoke',
      'compact',
      'step',
      'step',
      'flush',
      'save',
    ),
    key,
    back: fc.nat(3),
  });

  it('fits after every flush, also in the middle of a compaction', async () => {
    const property = fc.property(fc.array(action, { minLength: 60, maxLength: 120 }), async (actions) => {
      const { store } = await fresh();
      const mvcc = await open(store, null, { options: { compactionStepKeys: 2, maxPendingDeletes: 3 } });
      let pieces = save(mvcc);
      let dropLists: Uint8Array[] = [];
      for (const { kind, key, back } of actions) {
        if (kind === 'put') ok(mvcc.put(putOf(key, `v${back}`)));
        if (kind === 'lease') mvcc.leaseGrant(7n, 60);
        if (kind === 'lease') ok(mvcc.put(putOf(key, 'leased', { lease: 7n })));
        if (kind === 'twice') ok(mvcc.txn({ compare: [], success: [opPut('g', '1'), opPut(key, '2')], failure: [] }));
        if (kind === 'delete') ok(mvcc.deleteRange(deleteOf(key)));
        if (kind === 'revoke') mvcc.leaseRevoke(7n);
        if (kind === 'compact') mvcc.compact(mvcc.revision - back);
        if (kind === 'step') for (let i = 0; i <= back; i++) mvcc.step();
        if (kind === 'save') [pieces, dropLists] = [save(mvcc), []];
        if (kind !== 'flush') continue;
        const sum = await flushKeeping(mvcc, store, dropLists);
        const indexed = await open(store, sum, { savedIndex: kept(pieces, dropLists) });
        expect(indexed.unread).not.toBeNull();
        expect(contentOf(indexed)).toEqual(contentOf(await open(store, sum)));
        expect(await check(indexed)).toBeNull();
      }
    });
    await fc.assert(property, { numRuns: 25 });
  });

  it('has short lists, however long the keys are', async () => {
    const { mvcc, store } = await fresh();
    const dropLists: Uint8Array[] = [];
    for (let i = 0; i < 24; i++) ok(mvcc.put(putOf(`${i % 12}`.padEnd(1024 * 1024), 'v')));
    await flush(mvcc, store);
    ok(mvcc.compact(mvcc.revision));
    while (mvcc.stats().compacting) {
      drain(mvcc);
      await flushKeeping(mvcc, store, dropLists);
    }
    expect(dropLists.map(({ length }) => length >> 20)).toEqual([4, 4, 4]);
  });

  it('is ignored if a list is missing or damaged, but not if one comes twice', async () => {
    const { mvcc, store } = await written();
    const pieces = save(mvcc);
    const dropLists: Uint8Array[] = [];
    ok(mvcc.compact(mvcc.revision));
    drain(mvcc);
    const sum = await flushKeeping(mvcc, store, dropLists);
    const list = dropLists[0] as Uint8Array;
    const damaged = Uint8Array.from(list, (byte, at) => (at === 20 ? byte ^ 64 : byte));
    for (const lists of [[], [damaged], [list.subarray(0, 3)], [list, list]]) {
      const opened = await open(store, sum, { savedIndex: kept(pieces, lists) });
      expect(opened.unread !== null).toBe(lists.length === 2);
      expect(contentOf(opened)).toEqual(contentOf(mvcc));
    }
  });
});

it('an index of many pages gives a state that can be changed, compacted and filled again', async () => {
  const { mvcc, store } = await fresh();
  const keyOf = (i: number): string => `${(i * 7919) % 10_007}`.padEnd(i % 1000 === 0 ? 100_000 : 0, '-');
  for (let i = 0; i < 10_000; i++) ok(mvcc.put(putOf(keyOf(i), `${i}`)));
  ok(mvcc.deleteRange(deleteOf('30', '35')));
  const sum = await flush(mvcc, store);
  const indexed = await open(store, sum, { savedIndex: kept(save(mvcc, undefined, 100_000)) });
  expect(indexed.unread).not.toBeNull();
  const [expected, found] = [mvcc, indexed].map((each) => {
    const counted = ok(each.range(rangeOf('2', '8', { countOnly: true }))).count;
    ok(each.deleteRange(deleteOf('0', '7')));
    ok(each.compact(ok(each.put(putOf('9', 'last'))).revision));
    drain(each);
    for (let i = 1; i < 8_000; i += 2) ok(each.put(putOf(`${keyOf(i)}+`, 'again')));
    const all = ok(each.range(rangeOf('\0', '\0'))).kvs.map(({ key, value }) => `${text(key)}=${text(value)}`);
    return { counted, all, hash: each.hashKv(0) };
  });
  expect(found?.all.length).toBeGreaterThan(7_000);
  expect(found).toEqual(expected);
});

it('a piece has no more versions than asked for, also of one key', async () => {
  const { mvcc, store } = await fresh();
  for (let i = 0; i < 1000; i++) ok(mvcc.put(putOf('busy', `${i}`)));
  await flush(mvcc, store);
  const walk = mvcc.saveIndex();
  const sizes: number[] = [];
  for (let piece = walk.next(100); piece !== null; piece = walk.next(100)) sizes.push(piece.length);
  walk.close();
  expect(sizes.length).toBeGreaterThanOrEqual(10);
  expect(Math.max(...sizes)).toBeLessThan(3000);
});

describe('a save of keys that have changed since the flush', () => {
  const change = fc.record({ key: fc.constantFrom('a', 'b', 'c'), lease: fc.constantFrom(0n, 0n, 7n, null) });

  it('gives the index as of that flush', () =>
    fc.assert(
      fc.asyncProperty(fc.array(change), fc.array(change, { maxLength: 4 }), async (before, after) => {
        const { mvcc, store } = await fresh();
        const apply = ({ key, lease }: (typeof before)[number]): unknown =>
          lease === null ? ok(mvcc.deleteRange(deleteOf(key))) : ok(mvcc.put(putOf(key, 'v', { lease })));
        ok(mvcc.leaseGrant(7n, 60));
        before.forEach(apply);
        await flush(mvcc, store);
        const expected = save(mvcc, undefined, 1000);
        after.filter(({ key }) => before.some((each) => each.key === key && each.lease !== null)).forEach(apply);
        expect(save(mvcc, undefined, 1000)).toEqual(expected);
      }),
    ));

  /** Each read of the store takes a millisecond. */
  async function withSlowReads(): Promise<{ mvcc: Mvcc; reads: () => number }> {
    let reads = (): number => 0;
    const { mvcc, store } = await fresh({ now: () => reads() });
    for (let i = 0; i < 100; i++) ok(mvcc.put(putOf(`k${i}`, 'old')));
    await flush(mvcc, store);
    const { mock } = vi.spyOn(store, 'getSync');
    reads = () => mock.calls.length;
    return { mvcc, reads };
  }

  it('reads no record if they only got new values', async () => {
    const { mvcc, reads } = await withSlowReads();
    for (let i = 0; i < 100; i++) ok(mvcc.put(putOf(`k${i}`, 'new')));
    save(mvcc);
    expect(reads()).toBe(0);
  });

  it('reads the records of deleted keys in short steps', async () => {
    const { mvcc, reads } = await withSlowReads();
    const expected = save(mvcc, undefined, 1000);
    ok(mvcc.deleteRange(deleteOf('k', 'l')));
    const walk = mvcc.saveIndex();
    expect(walk.prepare(1000)).toBe(false);
    expect(reads()).toBeLessThanOrEqual(16);
    expect([Uint8Array.from(walk.next(1000) ?? [])]).toEqual(expected);
    expect(reads()).toBe(100);
  });
});

describe('the check of the records that were not read', () => {
  it('finds nothing in an intact store, also if it was compacted since', async () => {
    const { mvcc, store, sum } = await written();
    const indexed = await open(store, sum, { savedIndex: kept(save(mvcc)) });
    ok(indexed.compact(indexed.revision));
    drain(indexed);
    await flush(indexed, store);
    expect(await check(indexed)).toBeNull();
  });

  it('finds a damaged record, and a missing one', async () => {
    const { mvcc, store, sum } = await written();
    const savedIndex = kept(save(mvcc));
    await damage(store, 5);
    expect(await check(await open(store, sum, { savedIndex }))).toMatchObject({ kind: 'bad-record' });
    await damage(store, 5, true);
    expect(await check(await open(store, sum, { savedIndex }))).toMatchObject({ kind: 'wrong-sum' });
  });
});

it('a watch that needs history from before the index waits for the check', async () => {
  const { mvcc, store, sum } = await written();
  const indexed = await open(store, sum, { savedIndex: kept(save(mvcc)) });
  const [late, whole] = [new Recorder(), new Recorder()];
  ok(indexed.watch(watchOf('\0', '\0', { startRevision: 2 }), late));
  drain(indexed);
  expect(late.received).toEqual([]);
  expect(indexed.unread?.isAwaited).toBe(true);
  expect(await check(indexed)).toBeNull();
  drain(indexed);
  await expect.poll(() => late.received.length).toBeGreaterThan(60);
  ok(mvcc.watch(watchOf('\0', '\0', { startRevision: 2 }), whole));
  drain(mvcc);
  await expect.poll(() => whole.received.length).toBe(late.received.length);
  expect(late.received).toEqual(whole.received);
});

it('a watch does not miss the event of a lost record', async () => {
  const { mvcc, store, sum } = await written();
  const savedIndex = kept(save(mvcc));
  // The second change of the last transaction.
  await damage(store, mvcc.revision, true, 1);
  const indexed = await open(store, sum, { savedIndex });
  const sink = new Recorder();
  ok(indexed.watch(watchOf('\0', '\0', { startRevision: 2 }), sink));
  drain(indexed);
  expect(await check(indexed)).toMatchObject({ kind: 'wrong-sum' });
  drain(indexed);
  expect(sink.received).toEqual([]);
});

/** Runs the check to its end. */
async function check(mvcc: Mvcc): Promise<unknown> {
  const { unread } = mvcc;
  if (unread === null) throw new Error('the index was not used');
  for (;;) {
    const { damage: found, more } = await new Promise<{ damage: unknown; more: boolean }>((resolve, reject) => {
      unread.next(4, (error, outcome) => (outcome === null ? reject(error) : resolve(outcome)));
    });
    if (more) continue;
    unread.close();
    return found;
  }
}

/** Cuts the last byte of a record, or deletes it. */
async function damage(
  store: Awaited<ReturnType<typeof fresh>>['store'],
  revision: number,
  lose = false,
  sub = 0,
): Promise<void> {
  const key = revisionKey(prefix, revision, sub);
  const value = store.getSync(key) as Uint8Array;
  const write = lose ? ({ type: 'del', key } as const) : ({ type: 'put', key, value: value.subarray(0, -1) } as const);
  await writeBatch(store, [write], true);
}
