/** Watches of a state that may gather few bytes of events. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfResults, type LongRevision, type Mvcc, type WatchBatch, type WatchRequest } from '../src/index.js';
import { deleteOf, drain, flush, fresh, ok, opDelete, opPut, putOf, Recorder, watchOf } from './harness.js';

const LIMIT = 3000;

/** Reads long revisions at once, a few events at a time. */
class LongRecorder extends Recorder {
  longs = 0;
  largestBatchBytes = 0;

  override events(batch: WatchBatch): boolean {
    const versions = batch.events.flatMap(({ kv, prevKv }) => (prevKv === undefined ? [kv] : [kv, prevKv]));
    const bytes = versions.reduce((sum, { value }) => sum + value.length, 0);
    this.largestBatchBytes = Math.max(this.largestBatchBytes, bytes);
    return super.events(batch);
  }

  long(long: LongRevision): boolean {
    if (!this.accepting) return false;
    this.longs++;
    const events = readAll(long);
    expect(events).toHaveLength(long.count);
    long.rewind();
    expect(readAll(long)).toEqual(events);
    long.release();
    if (events.length > 0) this.batches.push({ revision: long.revision, events });
    return true;
  }
}

function readAll(long: LongRevision): WatchBatch['events'] {
  while (!long.prepare());
  const events: WatchBatch['events'] = [];
  for (let piece = long.next(3, 1000); piece !== null; piece = long.next(3, 1000)) events.push(...piece);
  return events;
}

function fill(mvcc: Mvcc, keys: number, valueBytes: number): void {
  for (let at = 0; at < keys; at++) mvcc.put(putOf(`k${String(at).padStart(5, '0')}`, 'v'.repeat(valueBytes)));
  mvcc.endApply();
}

const key = fc.constantFrom(...'abcdefghijklmnop');
const value = fc.oneof(fc.constant(3), fc.nat(900)).map((length) => 'v'.repeat(length));
const operation = fc.oneof(
  { arbitrary: fc.tuple(key, value).map(([name, text]) => opPut(name, text)), weight: 6 },
  fc.tuple(key, fc.option(key, { nil: '' })).map(([from, to]) => opDelete(from, to)),
);
const step = fc.oneof(
  { arbitrary: fc.array(operation, { minLength: 1, maxLength: 12 }), weight: 6 },
  fc.constantFrom('flush', 'notify', 'notify', 'step', 'pause', 'resume'),
);
const watched = fc.record({
  range: fc.constantFrom(['a', 'q'], ['c', 'k'], ['h', 'q'], ['e', '']),
  more: fc.record({ prevKv: fc.boolean(), noPut: fc.boolean(), noDelete: fc.constantFrom(false, false, true) }),
  takesLong: fc.constantFrom(true, true, false),
  startRevision: fc.integer({ min: 2, max: 6 }),
});

test('each watch gets the same events as without a limit', async () => {
  let longs = 0;
  const steps = fc.array(step, { minLength: 10, maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(steps, fc.array(watched, { minLength: 1, maxLength: 5 }), async (script, watches) => {
      const run = async (maxGatheredBytes: number | undefined): Promise<string[][]> => {
        const { mvcc, store } = await fresh({ maxGatheredBytes });
        const opened = watches.map(({ range: [from, to], more, takesLong, startRevision }) => {
          const sink = takesLong ? new LongRecorder() : new Recorder();
          return { sink, watch: ok(mvcc.watch(watchOf(from, to, { ...more, startRevision }), sink)).watch };
        });
        for (const next of [...script, 'resume' as const]) {
          if (next === 'flush') await flush(mvcc, store);
          else if (next === 'notify') mvcc.endApply();
          else if (next === 'step') mvcc.step();
          else if (typeof next !== 'string') mvcc.txn({ compare: [], success: next, failure: [] });
          else {
            for (const { sink, watch } of opened) {
              sink.accepting = next === 'resume';
              watch.resume();
            }
          }
        }
        drain(mvcc);
        expect(mvcc.stats()).toMatchObject({ readers: 0, watches: watches.length });
        for (const { sink } of opened) if (sink instanceof LongRecorder) longs += sink.longs;
        return opened.map(({ sink }) => sink.received);
      };
      expect(await run(LIMIT)).toEqual(await run(undefined));
    }),
    { numRuns: 300 },
  );
  expect(longs).toBeGreaterThan(100);
});

test.each([
  ['as it is applied', false],
  ['from the store', true],
])('a deletion of many large values is never in memory at once, %s', async (_name, isLate) => {
  const { mvcc, store } = await fresh({ maxGatheredBytes: LIMIT });
  fill(mvcc, 5000, 500);
  const sink = new LongRecorder();
  const request: WatchRequest = watchOf('k', 'l', { prevKv: true, startRevision: mvcc.revision + 1 });
  if (!isLate) ok(mvcc.watch(request, sink));
  const deletion = mvcc.startDeleteRange(deleteOf('k', 'l'));
  while ('step' in deletion && deletion.step() === null);
  mvcc.put(putOf('k-after', 'v'));
  await flush(mvcc, store);
  if (isLate) ok(mvcc.watch(request, sink));
  drain(mvcc);
  expect([sink.longs, sink.all.length, sink.largestBatchBytes]).toEqual([1, 5001, 1]);
  expect(bytesOfResults(sink.all.flatMap(({ prevKv }) => prevKv ?? []))).toBeGreaterThan(5000 * 500);
});

test.each(['', 'l'])('previous values end a batch from history (range end: "%s")', async (rangeEnd) => {
  const { mvcc } = await fresh({ maxGatheredBytes: LIMIT, catchUpBytes: LIMIT });
  for (let round = 0; round < 20; round++) {
    mvcc.put(putOf('k', 'v'.repeat(1000)));
    mvcc.deleteRange(deleteOf('k'));
  }
  const sink = new LongRecorder();
  ok(mvcc.watch(watchOf('k', rangeEnd, { prevKv: true, noPut: true, startRevision: 2 }), sink));
  drain(mvcc);
  expect(sink.all).toHaveLength(20);
  expect(sink.largestBatchBytes).toBeLessThanOrEqual(LIMIT);
});

test('compaction waits for a long revision until that is released', async () => {
  const { mvcc } = await fresh({ maxGatheredBytes: LIMIT });
  fill(mvcc, 20, 500);
  const held: LongRevision[] = [];
  const sink = Object.assign(new Recorder(), { long: (long: LongRevision) => held.push(long) > 0 });
  ok(mvcc.watch(watchOf('k', 'l', { prevKv: true }), sink));
  mvcc.deleteRange(deleteOf('k', 'l'));
  drain(mvcc);
  ok(mvcc.compact(ok(mvcc.put(putOf('z'))).revision));
  drain(mvcc);
  const [long] = held as [LongRevision];
  expect(readAll(long).map(({ prevKv }) => prevKv?.value.length)).toEqual(Array(20).fill(500));
  expect(long.isCompacted).toBe(false);
  long.release();
  expect(long.isCompacted).toBe(true);
});
