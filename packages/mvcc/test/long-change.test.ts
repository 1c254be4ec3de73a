import { describe, expect, test, vi } from 'vitest';
import { LongChange, type Mvcc, type OpenTxn, SortOrder, SortTarget, type TxnResponse } from '../src/index.js';
import { STEP_KEYS } from '../src/state/long-change.js';
import {
  bytes,
  compareOf,
  deleteOf,
  drain,
  flush,
  fresh,
  ok,
  opDelete,
  open,
  opPut,
  opRange,
  opTxn,
  putOf,
  Recorder,
  rangeOf,
  watchOf,
} from './harness.js';

const KEYS = 7000;
const keyOf = (i: number): string => `k/${String(i).padStart(6, '0')}`;

/** Two equal states: some keys are older than others, some are deleted, and a third of them is on a lease. */
async function twins(): Promise<[Mvcc, Mvcc]> {
  const made: Mvcc[] = [];
  for (let twin = 0; twin < 2; twin++) {
    const { mvcc } = await fresh();
    ok(mvcc.leaseGrant(7n, 600));
    for (let i = 0; i < KEYS; i++) mvcc.put(putOf(keyOf(i), `v${i}`, { lease: i % 3 === 0 ? 7n : 0n }));
    for (let i = 0; i < KEYS; i += 10) mvcc.put(putOf(keyOf(i), `w${KEYS - i}`, { ignoreLease: true }));
    for (let i = 5; i < KEYS; i += 50) mvcc.deleteRange(deleteOf(keyOf(i)));
    mvcc.put(putOf('other', 'stays'));
    mvcc.endApply();
    made.push(mvcc);
  }
  return made as [Mvcc, Mvcc];
}

/** Runs all steps, and calls `between` after each but the last. */
function finish<Result>(begun: Result | LongChange<Result>, between: () => void = () => {}): Result {
  if (!(begun instanceof LongChange)) throw new Error('it was short');
  let steps = 0;
  for (let done = begun.step(); ; done = begun.step()) {
    steps++;
    if (done === null) between();
    else {
      expect(steps).toBeGreaterThan(2);
      return done.result;
    }
  }
}

/** The writes of the next flush, and its sum. */
const unflushed = (mvcc: Mvcc): string => asText(mvcc.collectFlush());

/** For long responses, which are slow to compare part by part. */
function asText(value: object): string {
  return JSON.stringify(value, (_, part: unknown) => {
    if (part instanceof Uint8Array) return Buffer.from(part).toString('hex');
    return typeof part === 'bigint' ? `${part}n` : part;
  });
}

const whole = { compare: [compareOf('other', { target: 3, result: 0, value: bytes('stays') })], failure: [] };

describe('a change in steps has the same result as at once', () => {
  test('a deletion that returns the previous versions', async () => {
    const [long, short] = await twins();
    const received = [new Recorder(), new Recorder()] as const;
    ok(long.watch(watchOf('k', 'l', { prevKv: true }), received[0]));
    ok(short.watch(watchOf('k', 'l', { prevKv: true }), received[1]));
    const outcome = finish(long.startDeleteRange(deleteOf('k/', 'k0', true)), () => long.endApply());
    expect(asText(outcome)).toBe(asText(short.deleteRange(deleteOf('k/', 'k0', true))));
    long.endApply();
    short.endApply();
    expect(asText(received[0].batches)).toBe(asText(received[1].batches));
    expect(received[0].batches).toHaveLength(1);
    expect(long.stats()).toEqual(short.stats());
    expect(unflushed(long)).toBe(unflushed(short));
  });

  test('a watch gets all events of a long deletion, whenever it joins, and none after it is cancelled', async () => {
    const [mvcc] = await twins();
    const before = mvcc.revision;
    const recorders: Recorder[] = [];
    const join = (key = 'k', rangeEnd = 'l', startRevision = 0) => {
      const recorder = new Recorder();
      recorders.push(recorder);
      return ok(mvcc.watch(watchOf(key, rangeEnd, { startRevision }), recorder)).watch;
    };
    const cancelled = join();
    const last = join(keyOf(KEYS - 1), '');
    const slow = new Recorder();
    const { watch } = ok(mvcc.watch(watchOf('other', 'p'), slow));
    slow.accepting = false;
    mvcc.put(putOf('other', 'again'));
    const outcome = finish(mvcc.startDeleteRange(deleteOf('k/', '\0')), () => {
      join();
      join(keyOf(1), '');
      join('k', 'l', before + 2);
      slow.accepting = true;
      watch.resume();
      drain(mvcc);
    });
    cancelled.cancel();
    mvcc.put(putOf('k/after'));
    drain(mvcc);
    const [none, ...others] = recorders as [Recorder, ...Recorder[]];
    expect(none.batches).toEqual([]);
    expect(last.active).toBe(true);
    expect(others.length).toBeGreaterThan(10);
    const { deleted } = ok(outcome);
    for (const { batches, all } of others) {
      expect(batches.at(-1)?.revision).toBeGreaterThanOrEqual(before + 2);
      // That of one key, or those of all, of which `other` does not match, and the put after them.
      expect([1, deleted]).toContain(all.length);
      // The put may come alone, but the deletion is in one batch.
      expect(batches[0]?.events.length).toBeGreaterThanOrEqual(all.length - 1);
    }
    expect(slow.received).toEqual([`put other=again@${before + 1}`, `del other@${before + 2}`]);
  });

  test('a watch that joins while the events of a long deletion are gathered reads none of them at once', async () => {
    const { mvcc, store } = await fresh({ cacheBytes: 0 });
    for (let i = 0; i < KEYS; i++) mvcc.put(putOf(keyOf(i), 'old'));
    await flush(mvcc, store);
    ok(mvcc.watch(watchOf('k', 'l'), new Recorder()));
    const reads = vi.spyOn(store, 'getSync');
    const late: Recorder[] = [];
    finish(mvcc.startDeleteRange(deleteOf('k', 'l')), () => {
      const recorder = new Recorder();
      reads.mockClear();
      const { watch } = ok(mvcc.watch(watchOf('k', 'l', { prevKv: true }), recorder));
      expect(reads.mock.calls.length).toBe(0);
      expect(watch.progress()).toBe(mvcc.revision);
      late.push(recorder);
    });
    drain(mvcc);
    for (const { all, batches } of late) {
      expect(batches).toHaveLength(1);
      expect(all).toHaveLength(KEYS);
      expect(all.every(({ prevKv }) => prevKv !== undefined)).toBe(true);
    }
  });

  test('a transaction that reads and deletes, also in a nested one, and sees its own changes', async () => {
    const [long, short] = await twins();
    const request = {
      ...whole,
      success: [
        opPut(keyOf(3), 'of the transaction'),
        opRange('k/', 'k0', { sortOrder: SortOrder.descend, sortTarget: SortTarget.value, limit: 100 }),
        opTxn([], [opRange('a', '\0', { keysOnly: true }), opDelete('k/0045', 'k/0046', true)]),
        opDelete(keyOf(5000), 'k/006'),
        opRange('k/', 'k0'),
        opRange('k/', 'k0', { countOnly: true }),
      ],
    };
    expect(asText(finish(long.startTxn(request)))).toBe(asText(short.txn(request)));
    expect(unflushed(long)).toBe(unflushed(short));
  });

  test('a transaction that compares very many keys', async () => {
    const [long, short] = await twins();
    const versions = (version: number) => compareOf('k/', { target: 0, result: 1, version }, 'k0');
    for (const request of [
      { compare: [versions(0)], success: [opPut('yes'), opDelete('k/0001', 'k/0002')], failure: [opPut('no')] },
      { compare: [versions(1)], success: [opPut('yes')], failure: [opTxn([versions(0)], [opPut('nested')])] },
      { compare: [versions(0)], success: [opRange('a', 'b', { revision: 1_000_000 })], failure: [] },
      { compare: [compareOf('k/', { target: 3, result: 3, value: bytes('?') }, 'k0')], success: [], failure: [] },
    ]) {
      expect(asText(finish(long.startTxn(request)))).toBe(asText(short.txn(request)));
    }
    expect(unflushed(long)).toBe(unflushed(short));
  });

  test('a long transaction that changes nothing hides no later event from a watch', async () => {
    const [mvcc] = await twins();
    const recorder = new Recorder();
    ok(mvcc.watch(watchOf('k', 'l'), recorder));
    finish(mvcc.startTxn({ ...whole, success: [opRange('k', 'l')] }));
    mvcc.endApply();
    mvcc.put(putOf('k', 'new'));
    mvcc.endApply();
    expect(recorder.received).toEqual([`put k=new@${mvcc.revision}`]);
  });

  test('a transaction of many short deletions', async () => {
    const [long, short] = await twins();
    const parts = ['0', '1', '2', '3', '4', '5', '6'];
    const success = parts.map((n) => opDelete(`k/00${n}`, `k/00${n}a`));
    let looks = 0;
    const outcome = finish(long.startTxn({ ...whole, success }), () => looks++);
    expect(asText(outcome)).toBe(asText(short.txn({ ...whole, success })));
    expect(looks).toBe(Math.floor(KEYS / STEP_KEYS));
    expect(unflushed(long)).toBe(unflushed(short));
  });

  test('the revocation of a lease with many keys', async () => {
    const grow = (mvcc: Mvcc): void => {
      for (let i = KEYS - 1; i >= 0; i--) mvcc.put(putOf(keyOf(i), 'leased', { lease: 7n }));
    };
    const [long, short] = await twins();
    grow(long);
    grow(short);
    expect(finish(long.startLeaseRevoke(7n))).toEqual(short.leaseRevoke(7n));
    expect(long.lease(7n)).toBeUndefined();
    expect(unflushed(long)).toBe(unflushed(short));
  });

  test('a short change is done at once, and an invalid one is refused at once', async () => {
    const [mvcc] = await twins();
    expect(mvcc.startDeleteRange(deleteOf(keyOf(1)))).toMatchObject({ ok: true, deleted: 1 });
    expect(mvcc.startDeleteRange(deleteOf('', 'z'))).toEqual({ ok: false, reason: 'empty-key' });
    const pages = [opRange('k/', 'k0', { limit: 10 }), opRange('k/', 'k0', { limit: 10, sortOrder: 2 })];
    const page = { ...whole, success: [...pages, opRange('k/', 'k0', { countOnly: true }), opPut('page')] };
    expect(mvcc.startTxn(page)).toMatchObject({ ok: true, succeeded: true });
    expect(mvcc.startLeaseRevoke(8n)).toEqual({ ok: false, reason: 'lease-not-found' });
    const future = { ...whole, success: [opRange('k/', 'k0', { revision: 1e9 })] };
    expect(mvcc.startTxn(future)).toEqual({ ok: false, reason: 'future-revision' });
  });
});

describe('comparisons in steps', () => {
  const all = (target: number, result: number, more: object) => compareOf('k/', { target, result, ...more }, 'k0');
  const read = [opRange(keyOf(0)), opRange('k/0001', 'k/0002', { limit: 7 })];

  function opened({ succeeded, responses }: OpenTxn): object {
    return {
      succeeded,
      responses: responses.map(({ range, txn }) => {
        if (txn !== undefined) return opened(txn);
        const kvs = range?.next(1000, 1e9);
        range?.close();
        return { count: range?.count, kvs };
      }),
    };
  }

  function expected({ succeeded, responses }: TxnResponse): object {
    return {
      succeeded,
      responses: responses.map(({ responseRange, responseTxn }) =>
        responseTxn === undefined ? { count: responseRange?.count, kvs: responseRange?.kvs } : expected(responseTxn),
      ),
    };
  }

  test.each([
    ['a version that all have', [all(0, 1, { version: 0 })]],
    ['a version that some have', [all(0, 0, { version: 1 })]],
    ['a create revision', [all(1, 2, { createRevision: KEYS + 2 })]],
    ['a later create revision', [all(1, 1, { createRevision: KEYS })]],
    ['a revision', [all(2, 2, { modRevision: KEYS * 2 })]],
    ['an earlier revision', [all(2, 2, { modRevision: KEYS })]],
    ['a value', [all(3, 3, { value: bytes('new') })]],
    ['a value that some do not have', [all(3, 2, { value: bytes('w') })]],
    ['a lease', [all(4, 2, { lease: 8n })]],
    ['a lease that some have', [all(4, 0, { lease: 0n })]],
    ['a key that is made meanwhile', [all(0, 1, { version: 0 }), compareOf('new', { target: 0, version: 0 })]],
    ['the value of a key that does not exist', [compareOf('new', { target: 3, result: 3, value: bytes('x') })]],
  ])('see the state before all that is applied meanwhile: %s', async (_, compare) => {
    const [mvcc, still] = await twins();
    const request = { compare, success: [...read, opTxn(compare, read)], failure: [...read, opTxn([], read)] };
    const { comparisons } = ok(mvcc.openComparisons(request));
    let steps = 0;
    const change = () => {
      if (steps++ !== 0) return;
      mvcc.put(putOf('new', 'new'));
      for (let i = 0; i < KEYS; i += 2) mvcc.put(putOf(keyOf(i), 'new', { lease: 7n }));
      for (let i = 0; i < KEYS; i += 3) mvcc.put(putOf(`${keyOf(i)}+`, 'new'));
      ok(mvcc.compact(mvcc.revision));
      drain(mvcc);
      // It is never finished.
      (mvcc.startDeleteRange(deleteOf('k/', 'k0')) as LongChange<unknown>).step();
    };
    while (!comparisons.step()) change();
    change();
    const txn = ok(mvcc.openTxn(request, comparisons));
    expect(txn.revision).toBe(still.revision);
    comparisons.close();
    expect(asText(opened(txn))).toBe(asText(expected(ok(still.txn(request)))));
    // That of the deletion.
    expect(mvcc.stats().readers).toBe(1);
  });

  test('refuse the revisions that could not be read when they began', async () => {
    const [mvcc] = await twins();
    ok(mvcc.compact(10));
    for (const [revision, reason] of [
      [mvcc.revision + 1, 'future-revision'],
      [9, 'compacted'],
    ] as const) {
      const request = { compare: [all(0, 1, { version: 0 })], success: [opRange('k', 'l', { revision })], failure: [] };
      const { comparisons } = ok(mvcc.openComparisons(request));
      expect(() => mvcc.openTxn(request, comparisons)).toThrow(expect.objectContaining({ code: 'misuse' }));
      while (!comparisons.step()) mvcc.put(putOf('a'));
      expect(mvcc.openTxn(request, comparisons)).toEqual({ ok: false, reason });
      comparisons.close();
    }
    const noKey = { compare: [compareOf('')], success: [], failure: [] };
    expect(mvcc.openComparisons(noKey)).toEqual({ ok: false, reason: 'empty-key' });
    expect(mvcc.stats().readers).toBe(0);
  });
});

function inPieces(mvcc: Mvcc): number[] {
  const { cursor } = ok(mvcc.openRange(rangeOf('k/', 'k0')));
  let read = 0;
  for (let piece = cursor.next(500, 1e9); piece.length > 0; piece = cursor.next(500, 1e9)) read += piece.length;
  cursor.close();
  return [read, cursor.count];
}

test('between two steps, every reader sees the revision before the change', async () => {
  const [mvcc] = await twins();
  const reads = () => {
    const { revision } = mvcc;
    const cursor = ok(mvcc.openRange(rangeOf('k/', 'k0', { sortOrder: 2, sortTarget: 3, limit: 50 }))).cursor;
    const sorted = cursor.next(1000, 1e9);
    cursor.close();
    const { kvs, count } = ok(mvcc.range(rangeOf('k/', 'k0')));
    return {
      revision,
      count,
      kvs: kvs.length,
      sorted,
      pieces: inPieces(mvcc),
      counted: ok(mvcc.range(rangeOf('k/', 'k0', { countOnly: true }))).count,
      last: ok(mvcc.range(rangeOf('k/', 'k0', { limit: 3, sortOrder: 2, sortTarget: 0 }))),
      first: ok(mvcc.range(rangeOf(keyOf(0)))),
      hash: ok(mvcc.hashKv(0)),
      refused: mvcc.range(rangeOf('k/', 'k0', { revision: revision + 1 })),
    };
  };
  const before = reads();
  expect(before.counted).toBe(KEYS - KEYS / 50);
  let looks = 0;
  finish(mvcc.startDeleteRange(deleteOf('k/', 'k0')), () => {
    expect(reads()).toEqual(before);
    looks++;
  });
  expect(looks).toBeGreaterThan(2);
  expect(ok(mvcc.range(rangeOf('k/', 'k0', { countOnly: true }))).count).toBe(0);
});

test('before the last step, nothing else can be applied or flushed', async () => {
  const [mvcc] = await twins();
  const misuse = { code: 'misuse' };
  finish(mvcc.startDeleteRange(deleteOf('k/', 'k0')), () => {
    expect(() => mvcc.put(putOf('a'))).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.deleteRange(deleteOf('a'))).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.startDeleteRange(deleteOf('k/', 'k0'))).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.txn({ ...whole, success: [] })).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.leaseRevoke(7n)).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.compact(2)).toThrow(expect.objectContaining(misuse));
    expect(() => mvcc.collectFlush()).toThrow(expect.objectContaining(misuse));
  });
  expect(mvcc.put(putOf('a'))).toMatchObject({ ok: true });
});

test('compaction waits for the last step', async () => {
  const [mvcc] = await twins();
  ok(mvcc.compact(mvcc.revision));
  mvcc.step();
  const { records } = mvcc.stats();
  finish(mvcc.startDeleteRange(deleteOf('k/', 'k0')), () => {
    const now = mvcc.stats().records;
    mvcc.step();
    expect(mvcc.stats().records).toBe(now);
  });
  while (mvcc.step());
  expect(mvcc.stats().records).toBeLessThan(records + KEYS);
});

test('a flush writes the same in pieces as at once, even if requests are applied in between', async () => {
  const [pieces, once] = await twins();
  const walk = pieces.beginFlush();
  const writes: object[] = [];
  for (let piece = walk.next(100); piece.length > 0; piece = walk.next(100)) {
    expect(piece.length).toBeLessThan(110);
    for (const write of piece) writes.push(write);
    pieces.put(putOf('later', String(writes.length)));
  }
  const { writes: expected, sum, revision } = once.collectFlush();
  expect(asText(writes)).toBe(asText(expected));
  expect({ sum: walk.sum, revision: walk.revision }).toEqual({ sum, revision });
  let released = 1;
  while (!pieces.flushed(1000)) released++;
  expect(released).toBeGreaterThan(5);
  expect(pieces.flushedRevision).toBe(revision);
});

test('a state that was flushed in pieces can be opened', async () => {
  const { mvcc, store } = await fresh();
  for (let i = 0; i < KEYS; i++) mvcc.put(putOf(keyOf(i), `v${i}`));
  finish(mvcc.startDeleteRange(deleteOf(keyOf(10), 'k0')));
  const sum = await flush(mvcc, store);
  const opened = await open(store, sum);
  expect(ok(opened.range(rangeOf('a', '\0'))).kvs).toHaveLength(10);
  expect(ok(opened.hashKv(0))).toEqual(ok(mvcc.hashKv(0)));
});
