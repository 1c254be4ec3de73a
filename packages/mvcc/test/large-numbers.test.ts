/** Revisions, versions and lease ids beyond what 31, 32 and 53 bits hold. */
import { MemoryStore, writeBatch } from '@understudy/store/testing';
import { expect, test } from 'vitest';
import type { Mvcc, RecordsSum } from '../src/index.js';
import { metaKey, revisionKey } from '../src/records/record-key.js';
import { RecordKind, RunningSum } from '../src/records/records-sum.js';
import { encodeMeta, stateChecksumOf } from '../src/records/state-record.js';
import { encodePut, putSize } from '../src/records/version-record.js';
import {
  bytes,
  compareOf,
  drain,
  flush,
  ok,
  open,
  prefix,
  putOf,
  Recorder,
  rangeOf,
  text,
  watchOf,
} from './harness.js';

const puts = 200;

/** Stores a state at `revision`, whose key `k` has had nearly as many versions. */
async function age(store: MemoryStore, revision: number): Promise<RecordsSum> {
  const [key, value] = [bytes('k'), bytes('old')];
  const record = Buffer.alloc(putSize(key, value));
  const meta = encodeMeta({ revision, compacted: revision, scrubbed: revision });
  const sum = new RunningSum();
  sum.add(RecordKind.revision, revision, 0, encodePut(record, 0, revision, 0, 2, revision - 1, 0n, key, value));
  sum.add(RecordKind.meta, 0, 0, stateChecksumOf(meta));
  const writes = [
    { type: 'put', key: revisionKey(prefix, revision, 0), value: record },
    { type: 'put', key: metaKey(prefix), value: meta },
  ] as const;
  await writeBatch(store, writes, true);
  return sum.value();
}

function reopenWithIndex(mvcc: Mvcc, store: MemoryStore, sum: RecordsSum): Promise<Mvcc> {
  const save = mvcc.saveIndex();
  const pieces: Uint8Array[] = [];
  for (let piece = save.next(50); piece !== null; piece = save.next(50)) pieces.push(Uint8Array.from(piece));
  save.close();
  return open(store, sum, { savedIndex: { read: (piece, done) => done(pieces[piece] ?? null) } });
}

test.each([2 ** 31 - puts / 2, 2 ** 32 - puts / 2, 2 ** 53 - puts - 2])('from revision %i on', async (first) => {
  const store = new MemoryStore();
  const mvcc = await open(store, await age(store, first));
  const leaseOf = (i: number): bigint => BigInt(first + i) * (i % 2 === 0 ? 1n : -1024n);
  for (let i = 1; i <= puts; i++) {
    ok(mvcc.leaseGrant(leaseOf(i), 60));
    expect(ok(mvcc.put(putOf('k', `${i}`, { lease: leaseOf(i) }))).revision).toBe(first + i);
  }
  const sum = await flush(mvcc, store);
  const [scanned, indexed] = [await open(store, sum), await reopenWithIndex(mvcc, store, sum)];
  expect(indexed.unread).not.toBeNull();
  const sinks = [new Recorder(), new Recorder()] as const;
  ok(scanned.watch(watchOf('k', '', { startRevision: first + 1 }), sinks[0]));
  ok(scanned.watch(watchOf('k', 'l', { startRevision: first + 1 }), sinks[1]));
  drain(scanned);
  const events = Array.from({ length: puts }, (_, i) => `put k=${i + 1}@${first + i + 1}`);
  expect(sinks.map(({ received }) => received)).toEqual([events, events]);
  for (const each of [mvcc, scanned, indexed]) {
    ok(each.compact(first + 10));
    drain(each);
    expect(each.stats().records).toBe(puts - 9);
    expect(each.hashKv(0)).toEqual(mvcc.hashKv(0));
    for (let i = 10; i <= puts; i++) {
      const { kvs } = ok(each.range(rangeOf('k', '', { revision: first + i })));
      expect(kvs).toMatchObject([{ modRevision: first + i, version: first + i - 1, lease: leaseOf(i) }]);
    }
    const compare = [
      compareOf('k', { version: first + puts - 1 }),
      compareOf('k', { target: 4, lease: leaseOf(puts) }),
    ];
    expect(ok(each.txn({ compare, success: [], failure: [] })).succeeded).toBe(true);
    expect(each.leaseIds()).toHaveLength(puts);
    expect(each.lease(leaseOf(puts))?.keys.map(text)).toEqual(['k']);
  }
  expect(ok(indexed.leaseRevoke(leaseOf(puts))).revision).toBe(first + puts + 1);
  expect(ok(indexed.range(rangeOf('k'))).count).toBe(0);
});
