import { expect, test } from 'vitest';
import type { Mvcc } from '../src/index.js';
import { deleteOf, drain, fresh, putOf, text } from './harness.js';

function count(mvcc: Mvcc, betweenSteps: () => void = () => undefined) {
  const steps = mvcc.largestPrefixes();
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value.map((size) => ({ ...size, prefix: text(size.prefix) }));
    betweenSteps();
  }
}

test('the largest prefixes come with their history, without a shorter one that says no more', async () => {
  const { mvcc } = await fresh();
  const value = 'v'.repeat(1000);
  for (let i = 0; i < 300; i++) mvcc.put(putOf(`/registry/events/${i}`, value));
  for (let i = 0; i < 200; i++) mvcc.put(putOf(`/registry/pods/${i}`, value));
  for (let i = 0; i < 100; i++) mvcc.put(putOf('report', value));
  mvcc.put(putOf('report2', 'small'));
  mvcc.deleteRange(deleteOf('/registry/pods/', '/registry/pods0'));
  const sizes = count(mvcc);
  expect(
    sizes.map(({ prefix, keys, bytes, historyBytes }) => [prefix, keys, (historyBytes / bytes).toFixed(2)]),
  ).toEqual([
    ['', 302, '0.51'],
    ['/registry/', 300, '0.41'],
    ['/registry/events/', 300, '0.00'],
    ['/registry/pods/', 0, '1.00'],
    ['report', 1, '0.99'],
  ]);
  expect(sizes[0]?.bytes).toBe(mvcc.stats().bytes);
});

test('the result is bounded, however many and however long the prefixes are', async () => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 30; i++) mvcc.put(putOf(`${i}:${'/'.repeat(5000)}`, 'v'.repeat(100 * i)));
  const sizes = count(mvcc).slice(1);
  expect(sizes.map(({ prefix }) => Number.parseInt(prefix, 10))).toEqual([29, 28, 27, 26, 25, 24, 23, 22, 21, 20]);
  expect(sizes.map(({ prefix }) => prefix.length)).toEqual(Array(10).fill(128));
});

test('a key with a long history takes several steps, between which it may be compacted', async () => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 5000; i++) mvcc.put(putOf('hot', 'v'));
  let steps = 0;
  expect(count(mvcc, () => steps++)[1]).toMatchObject({ prefix: 'hot', keys: 1, bytes: mvcc.stats().bytes });
  expect(steps).toBeGreaterThan(3);
  const compact = (): void => {
    mvcc.compact(mvcc.revision);
    drain(mvcc);
  };
  expect(count(mvcc, compact)[1]).toMatchObject({ prefix: 'hot', keys: 1 });
});

test('the tombstones of the last delete are all that a compaction leaves of it', async () => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 100; i++) mvcc.put(putOf(`key/${i}`, 'value'));
  expect(mvcc.stats().tombstoneBytes).toBe(0);
  mvcc.deleteRange(deleteOf('key/', 'key0'));
  mvcc.compact(mvcc.revision);
  drain(mvcc);
  expect(mvcc.stats().tombstoneBytes).toBe(mvcc.stats().bytes);
});
