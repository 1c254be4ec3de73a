import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openLevelStore, type Store } from '../src/index.js';
import { completed, writeBatch } from '../src/testing/index.js';
import { temporaryDirectory } from './temporary-directory.js';

function puts(count: number, valueBytes: number) {
  const value = Buffer.alloc(valueBytes);
  return Array.from({ length: count }, (_, i) => ({ type: 'put' as const, key: Uint8Array.of(i >> 8, i), value }));
}

/** Each use leaves native memory, which adds up to 400 MB. */
test.for<[string, number, (store: Store) => Promise<unknown>]>([
  [
    'closed cursors',
    2000,
    (store) => {
      const cursor = store.cursor({});
      return promisify(cursor.next)
        .call(cursor, 1000)
        .finally(() => cursor.close());
    },
  ],
  [
    'written batches',
    200,
    (store) => {
      const batch = store.startBatch();
      batch.add(puts(100, 20_000));
      return completed((done) => batch.write({ sync: false }, done));
    },
  ],
])('the memory of %s does not pile up', { timeout: 120_000 }, async ([, uses, use]) => {
  const store = await openLevelStore(await temporaryDirectory());
  await writeBatch(store, puts(1000, 100), false);
  const before = process.memoryUsage.rss();
  for (let i = 0; i < uses; i++) await use(store);
  expect(process.memoryUsage.rss() - before).toBeLessThan(250e6);
  await completed((done) => store.close(done));
});
