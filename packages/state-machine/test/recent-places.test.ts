/** Reads of values that were flushed since the start, and are not in the cache. */
import { expect, it, vi } from 'vitest';
import { RecentPlaces } from '../src/store/recent-places.js';
import { contentOf, type Replica, replica, storeKeyOf } from './replicas.js';

async function justFlushed(): Promise<Replica> {
  const own = await replica(0);
  await own.restart({ mvccOptions: { cacheBytes: 0 } });
  await own.fill(0, 20);
  await own.flush();
  return own;
}

it('needs no lookup in the ordered store', async () => {
  const own = await justFlushed();
  const lookups = vi.spyOn(own.ordered, 'getSync');
  expect(own.read(10)).toEqual(contentOf(10));
  expect(lookups).not.toHaveBeenCalled();
});

it('reports a corrupt value, and reads its repaired copy', async () => {
  const own = await justFlushed();
  own.repairFrom(await replica(20));
  await own.corrupt(10);
  expect(() => own.read(10)).toThrow(expect.objectContaining({ code: 'damaged-record' }));
  await own.healthy();
  expect(own.read(10)).toEqual(contentOf(10));
});

it('has no place for a key that was deleted or displaced', () => {
  const places = new RecentPlaces();
  const revisions = Array.from({ length: 70_000 }, (_, revision) => revision);
  for (const at of revisions) places.set(storeKeyOf(at), { file: 1, at, length: 1 });
  places.delete(storeKeyOf(69_999));
  expect(places.get(storeKeyOf(69_999))).toBeNull();
  const found = revisions.filter((at) => places.get(storeKeyOf(at)) !== null);
  expect(found.length).toBeGreaterThan(60_000);
  expect(found.filter((at) => places.get(storeKeyOf(at))?.at !== at)).toEqual([]);
});
