/**
 * Work must not grow with the square of its input. Each case is timed at two sizes, in processor time: sixteen times the
 * input may take some dozen times as long; the square would take 256.
 */
import { expect, test } from 'vitest';
import { checkTxn, LongChange, type Mvcc, PermissionType, type RequestOp } from '../src/index.js';
import {
  bytes,
  compareOf,
  deleteOf,
  drain,
  fresh,
  ok,
  opDelete,
  opPut,
  opRange,
  opTxn,
  putOf,
  Recorder,
  watchOf,
} from './harness.js';

const keyOf = (prefix: string, i: number): string => `${prefix}${String(i).padStart(6, '0')}`;
const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));

/** Within the limit of operations. */
function nested(ops: RequestOp[]): { compare: []; success: RequestOp[]; failure: [] } {
  if (ops.length <= 42) return { compare: [], success: ops, failure: [] };
  return nested(times(Math.ceil(ops.length / 42), (i) => opTxn([], ops.slice(42 * i, 42 * i + 42))));
}

function addUser({ auth }: Mvcc, key: string, rangeEnd: string): void {
  auth.addUser('u', '', true);
  auth.addRole('r');
  auth.grantRole('u', 'r');
  auth.grantPermission('r', { permType: PermissionType.readWrite, key: bytes(key), rangeEnd: bytes(rangeEnd) });
}

function putKeys(mvcc: Mvcc, count: number): void {
  for (let i = 0; i < count; i++) mvcc.put(putOf(keyOf('k', i)));
  mvcc.endApply();
}

/** Each watch has its own range, with one of the keys of `putKeys`, and starts at that key's revision. The newest is first. */
function watchBackwards(mvcc: Mvcc, keys: number, watches: number, sink: Recorder): void {
  for (let i = watches - 1; i >= 0; i--) {
    const at = Math.floor((i * keys) / watches);
    mvcc.watch(watchOf(keyOf('k', at), `${keyOf('k', at)}+${i}`, { startRevision: at + 2 }), sink);
  }
}

/** Each prepares a state, and returns the work. */
const CASES: Record<string, (mvcc: Mvcc, size: number) => () => void> = {
  'the check of a nested transaction': (_mvcc, size) => {
    const deletions = times(size, (i) => opDelete(keyOf('d', i), i % 2 === 0 ? '' : `${keyOf('d', i)}+`));
    const request = nested([...deletions, ...times(size, (i) => opPut(keyOf('p', i)))]);
    return () => expect(checkTxn(request, 128)).toBeNull();
  },
  'deletions, comparisons and reads of a range of deleted keys': (mvcc, size) => {
    for (let i = 0; i < size; i++) mvcc.put(putOf(keyOf('k', i)));
    mvcc.deleteRange(deleteOf('k', 'l'));
    const op = opTxn([compareOf('k', {}, 'l')], [opDelete('k', 'l'), opRange('k', 'l', { limit: 1 })]);
    const request = nested(times(size / 8, () => op));
    return () => ok(mvcc.txn(request));
  },
  "a user's puts with one lease, and another user's attempts": (mvcc, size) => {
    addUser(mvcc, 'k', 'l');
    mvcc.leaseGrant(7n, 60);
    mvcc.leaseGrant(8n, 60);
    mvcc.put(putOf('secret', '', { lease: 8n }));
    return () => {
      for (let i = 0; i < size; i++) {
        if (!mvcc.mayAccessLease('u', 'write', 7n) || mvcc.mayAccessLease('u', 'write', 8n)) expect.fail(`key ${i}`);
        mvcc.put(putOf(keyOf('k', i), '', { lease: i % 2 === 0 ? 7n : 8n }));
      }
    };
  },
  'watches of ranges that read the same history': (mvcc, size) => {
    const sink = new Recorder();
    putKeys(mvcc, 1000);
    return () => {
      watchBackwards(mvcc, 1000, size, sink);
      drain(mvcc);
      expect(sink.batches.length).toBe(size);
    };
  },
};

async function processorTime(prepare: (mvcc: Mvcc, size: number) => () => void, size: number): Promise<number> {
  const work = prepare((await fresh()).mvcc, size);
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

test.each(Object.entries(CASES))('%s', async (_name, prepare) => {
  const small = await processorTime(prepare, 1000);
  expect((await processorTime(prepare, 16_000)) / small).toBeLessThan(64);
});

// Reads are counted, not timed: each visits all watches that are behind, so time grows with the product of the two.
test('watches of ranges from different revisions share their reads of history', async () => {
  const [size, catchUpRecords] = [8000, 250];
  const { mvcc } = await fresh({ catchUpRecords });
  const sink = new Recorder();
  putKeys(mvcc, size);
  watchBackwards(mvcc, size, size, sink);
  let steps = 1;
  while (mvcc.step()) steps++;
  expect(sink.batches.length).toBe(size);
  const onePass = size / catchUpRecords;
  expect(steps).toBeLessThan(4 * onePass);
});

test.each([
  ['puts', times(5000, (i) => opPut(keyOf('p', i)))],
  ['short comparisons', times(50, () => opTxn([compareOf('k', { result: 1 }, 'l')], []))],
])('a transaction of many %s is made in steps', async (_name, ops) => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 400; i++) mvcc.put(putOf(keyOf('k', i)));
  const change = mvcc.startTxn(nested(ops));
  if (!(change instanceof LongChange)) expect.fail('it was made at once');
  let steps = 1;
  while (change.step() === null) steps++;
  expect(steps).toBeGreaterThanOrEqual(10);
});

test('many short comparisons of a transaction that only reads are made in steps', async () => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 400; i++) mvcc.put(putOf(keyOf('k', i)));
  const compare = times(50, () => compareOf('k', { result: 1 }, 'l'));
  const { comparisons } = ok(mvcc.openComparisons({ compare, success: [], failure: [] }));
  let steps = 1;
  while (!comparisons.step()) steps++;
  expect(steps).toBeGreaterThanOrEqual(10);
});
