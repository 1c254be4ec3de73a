import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyEntry } from '../src/key-index/key-entry.js';
import { KeyTable } from '../src/key-index/key-table.js';
import { RecordCache } from '../src/state/record-cache.js';

test('the cache returns the last added record of an entry, or none', async () => {
  const addition = fc.record({ entry: fc.nat(20), size: fc.integer({ min: 1, max: 70 }), isRead: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(addition, { minLength: 30, maxLength: 200, size: 'max' }), (additions) => {
      const keys = new KeyTable();
      const cache = new RecordCache(keys, { cacheBytes: 1_000, maxCacheBytes: 2_000 });
      const entries = Array.from({ length: 21 }, (_, i) => keys.add(`key ${i}`));
      const last = new Map<KeyEntry, Uint8Array>();
      let hits = 0;
      additions.forEach(({ entry: at, size, isRead }, i) => {
        const entry = entries[at] as KeyEntry;
        const record = new Uint8Array(size).fill(i);
        entry.advance(i + 2, 0, 1, 1, 0, size);
        expect(cache.view(entry)).toBeNull();
        cache.add(entry, record, isRead ? 'read' : 'write');
        last.set(entry, record);
        for (const [known, expected] of last) {
          const view = cache.view(known);
          if (view === null) continue;
          hits++;
          if (Buffer.compare(view, expected) !== 0) expect.fail('the view holds something else');
        }
      });
      expect(hits).toBeGreaterThan(0);
    }),
  );
});

test.each([
  { cause: 'read', kept: 64 },
  { cause: 'write', kept: 16 },
] as const)('the cache grows to its limit for reads, and not for writes: $cause', ({ cause, kept }) => {
  const keys = new KeyTable();
  const cache = new RecordCache(keys, { cacheBytes: 160, maxCacheBytes: 640 });
  const entries = Array.from({ length: 200 }, (_, i) => keys.add(`key ${i}`));
  for (const entry of entries) {
    entry.set(1, 0, 1, 1, 0, 10);
    cache.add(entry, new Uint8Array(10), cause);
  }
  expect(entries.filter((entry) => cache.view(entry) !== null)).toEqual(entries.slice(-kept));
});

test('a long record is cached when it is read, and not when it is written', () => {
  const keys = new KeyTable();
  const cache = new RecordCache(keys, { cacheBytes: 1 << 20 });
  const record = new Uint8Array(20_000).fill(7);
  const entry = keys.add('key');
  entry.set(1, 0, 1, 1, 0, record.length);
  cache.add(entry, record, 'write');
  expect(cache.view(entry)).toBeNull();
  cache.add(entry, record, 'read');
  expect(cache.view(entry)).toEqual(record);
});

test('a cache of 0 bytes contains nothing', () => {
  const keys = new KeyTable();
  const cache = new RecordCache(keys, { cacheBytes: 0 });
  const entry = keys.add('key');
  entry.set(1, 0, 1, 1, 0, 5);
  cache.add(entry, new Uint8Array(5), 'read');
  expect(cache.view(entry)).toBeNull();
});

test('a key that gets the id of a removed one has its own record, also after that of the other is evicted', () => {
  const keys = new KeyTable();
  const cache = new RecordCache(keys, { cacheBytes: 160 });
  const cached = (fill: number): KeyEntry => {
    const entry = keys.add(`key ${fill}`);
    entry.set(1, 0, 1, 1, 0, 10);
    expect(cache.view(entry)).toBeNull();
    cache.add(entry, new Uint8Array(10).fill(fill), 'read');
    return entry;
  };
  cached(0);
  const { id } = cached(1);
  keys.remove(id);
  const heir = cached(2);
  expect(heir.id).toBe(id);
  for (let fill = 3; fill < 18; fill++) cached(fill);
  expect(cache.view(heir)).toEqual(new Uint8Array(10).fill(2));
  cached(18);
  expect(cache.view(heir)).toBeNull();
});
