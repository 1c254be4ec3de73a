/** One key with far more versions than a step may visit. */
import { expect, test } from 'vitest';
import { deleteOf, drain, flush, fresh, ok, open, putOf, rangeOf } from './harness.js';

const versions = 3000;

async function written(): ReturnType<typeof fresh> {
  const made = await fresh({ maxPendingDeletes: 500, compactionStepKeys: 10 });
  for (let i = 0; i < versions; i++) ok(made.mvcc.put(putOf('busy', `${i}`)));
  ok(made.mvcc.deleteRange(deleteOf('busy')));
  ok(made.mvcc.put(putOf('other')));
  await flush(made.mvcc, made.store);
  return made;
}

test('it is hashed in many steps, with the same result as in one', async () => {
  const { mvcc } = await written();
  const { walk } = ok(mvcc.openHash(0));
  let steps = 1;
  while (walk.step(10) === null) steps++;
  expect(steps).toBeGreaterThan(10);
  expect({ ok: true, ...walk.step(10) }).toEqual(mvcc.hashKv(0));
});

test('it is compacted by many flushes, and stays deleted after a crash between any two', async () => {
  const { mvcc, store } = await written();
  ok(mvcc.compact(mvcc.revision));
  const hash = mvcc.hashKv(0);
  let flushes = 0;
  while (mvcc.stats().compacting) {
    drain(mvcc);
    expect(mvcc.stats().pendingDeletes).toBeLessThanOrEqual(1000);
    const restarted = await open(store, await flush(mvcc, store));
    flushes++;
    expect(ok(restarted.range(rangeOf('busy'))).count).toBe(0);
    expect(restarted.hashKv(0)).toEqual(hash);
    drain(restarted);
    expect(restarted.stats().records).toBe(1);
  }
  expect(flushes).toBeGreaterThanOrEqual(versions / 500);
});
