import { newMemberRecord } from '@understudy/cluster/internal/tables';
import { DeleteRangeRequest, PutRequest } from '@understudy/protocol';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { compareBytes, type StoreRecord } from '@understudy/store';
import { MemoryDisk, readRange } from '@understudy/store/testing';
import { sized } from '@understudy/testbed';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { openStateDatabase, type StateDatabase } from '../src/database/state-database.js';
import { flushDatabase } from '../src/database/state-flush.js';
import { isVersionKey, nameOf } from '../src/database/store-keys.js';
import { openDamagedState, type RecordSource, reassembleState, StateDirectory } from '../src/index.js';
import { closeStore } from '../src/store/store-calls.js';

type Records = readonly StoreRecord[];
type Step = readonly ['put' | 'delete' | 'lease' | 'member' | 'compact', number];

const EVENTS = { onWork: () => {}, onFailure: () => {} };
const PUTS = Array.from({ length: 20 }, (_, i): Step => ['put', i]);

function apply({ mvcc, members }: StateDatabase, [kind, n]: Step): void {
  const key = Buffer.from(`k${n}`);
  if (kind === 'put') mvcc.put(PutRequest.create({ key, value: Buffer.alloc(n * 50, n) }));
  if (kind === 'delete') mvcc.deleteRange(DeleteRangeRequest.create({ key }));
  if (kind === 'lease' && !mvcc.leaseGrant(BigInt(n + 1), 60).ok) mvcc.leaseRevoke(BigInt(n + 1));
  if (kind === 'member') members.put(newMemberRecord({ id: n + 1, peerUrls: [`http://m${mvcc.revision}`] }));
  if (kind === 'compact') mvcc.compact(Math.max(1, mvcc.revision - n));
  mvcc.endApply();
}

/** The records of a member that does `pace` steps of compaction after each entry. */
async function stateAfter(steps: readonly Step[], pace = 100, disk = new MemoryDisk()): Promise<Records> {
  const database = await openStateDatabase('/copy', { compactionStepKeys: 1 }, EVENTS, disk);
  database.ladder.raiseVersion(4);
  for (const step of steps) {
    apply(database, step);
    for (let i = 0; i < pace; i++) database.mvcc.step();
  }
  await flushDatabase(database, { index: steps.length, term: 1, confState: EMPTY_CONF_STATE });
  return readRange(database.store, {}).finally(() => closeStore(database.store));
}

function sourceOf(records: Records): RecordSource {
  const sorted = records.toSorted((a, b) => compareBytes(a.key, b.key));
  return {
    scan: async (gte) => sorted.filter(({ key }) => compareBytes(key, gte) >= 0).slice(0, 9),
    get: async (keys) => sorted.filter(({ key }) => keys.some((asked) => compareBytes(key, asked) === 0)).slice(0, 9),
  };
}

const text = (records: Records): string[] => records.map(({ key, value }) => `${nameOf(key)}=${nameOf(value)}`);

/** The resulting records as text, or the reason of the failure. */
async function reassembled(own: RecordSource, peers: RecordSource[], index?: number): Promise<string[] | string> {
  const directory = await StateDirectory.open('/state', new MemoryDisk());
  const outcome = await reassembleState({
    directory,
    own: [own],
    peers,
    fits: (at) => at.index === (index ?? at.index),
  });
  if (!outcome.ok) {
    expect(await directory.disk.list('/state')).toEqual(['CURRENT']);
    return outcome.reason;
  }
  return text(await readRange((await openStateDatabase(outcome.path, {}, EVENTS, directory.disk)).store, {}));
}

test('three states that are damaged in disjoint places give each other back, at any index and compaction progress', async () => {
  const kind = fc.constantFrom('put', 'put', 'put', 'put', 'put', 'delete', 'delete', 'lease', 'member', 'compact');
  const history = fc.array(fc.tuple(kind, fc.nat(7)), { minLength: 40, maxLength: 70 });
  const member = fc.record({ lag: fc.nat(6), pace: fc.constantFrom(0, 1, 2, 100) });
  const victims = fc.array(fc.nat(7), { minLength: 31, maxLength: 31 });
  const property = fc.property(history, fc.tuple(member, member, member), victims, async (steps, members, hits) => {
    const states = await Promise.all(
      members.map(({ lag, pace }) => stateAfter(steps.slice(0, steps.length - lag), pace)),
    );
    const all = states.flatMap(text);
    const sources = states.map((records, self) => {
      const isLost = (record: string): boolean =>
        all.indexOf(record) !== all.lastIndexOf(record) && hits[all.indexOf(record) % hits.length] === self;
      return sourceOf(records.filter((record) => !isLost(text([record]).join())));
    });
    const index = steps.length - members[0].lag;
    expect(states.map(text)).toContainEqual(await reassembled(sources[0] as RecordSource, sources.slice(1), index));
  });
  await fc.assert(property, { numRuns: sized({ smallest: 6, full: 60 }) });
});

test('a truncated and overwritten value file is completed from a peer', async () => {
  const disk = new MemoryDisk();
  const records = await stateAfter(PUTS, 0, disk);
  const values = (await disk.read('/copy/000001.values')) as Uint8Array;
  await disk.write('/copy/000001.values', values.fill(0, 100, 110).subarray(0, -1), { sync: true });
  const own = await openDamagedState(disk, '/copy');
  expect(await own.scan(Uint8Array.of())).toHaveLength(records.length - 2);
  expect(await own.get(records.map(({ key }) => key).reverse())).toHaveLength(records.length - 2);
  expect(await reassembled(own, [])).toBe('the intact records do not add up to the state at index 20');
  expect(await reassembled(own, [sourceOf(records)])).toEqual(text(records));
});

test('deleted keys return neither from a lagging peer nor from lost deletions', async () => {
  const old = await stateAfter(PUTS);
  const steps: Step[] = [...PUTS, ['delete', 1], ['delete', 2], ['delete', 3], ['put', 4], ['compact', 0], ['put', 3]];
  const records = await stateAfter(steps);
  const [own, peer] = [records.toSpliced(9, 1), sourceOf(records.slice(1, -1))];
  expect(await reassembled(sourceOf(own), [sourceOf(old), peer], steps.length)).toEqual(text(records));
  const resurrected = old.filter(({ key }) => isVersionKey(key)).slice(1, 5);
  expect(await reassembled(sourceOf([...own, ...resurrected]), [peer])).toEqual(text(records));
});

test("a peer's applied record is the base only if the log continues from it", async () => {
  const own = sourceOf((await stateAfter(PUTS)).slice(3));
  const older = await stateAfter(PUTS.slice(0, 15));
  expect(await reassembled(own, [sourceOf(older.slice(0, -1))], 15)).toEqual(text(older));
  expect(await reassembled(own, [sourceOf(older)], 20)).toMatch('no copy has an intact applied record');
});

test('a peer that fails midway is replaced by another, or leaves no files', async () => {
  const records = await stateAfter(PUTS);
  const own = sourceOf(records.slice(0, -1));
  const failing = { ...sourceOf(records), get: () => Promise.reject(new Error('reset')) };
  expect(await reassembled(own, [failing])).toMatch('a copy could not be read: reset');
  expect(await reassembled(own, [failing, sourceOf(records)])).toEqual(text(records));
});

test('an abort while the database is written leaves no files', async () => {
  const source = sourceOf(await stateAfter(PUTS));
  const abort = new AbortController();
  const own: RecordSource[] = [{ ...source, get: (keys) => source.get(keys).finally(() => abort.abort()) }];
  const directory = await StateDirectory.open('/state', new MemoryDisk());
  const outcome = reassembleState({ directory, own, peers: [], fits: () => true, signal: abort.signal });
  await expect(outcome).rejects.toThrow('aborted');
  expect(await directory.disk.list('/state')).toEqual(['CURRENT']);
});
