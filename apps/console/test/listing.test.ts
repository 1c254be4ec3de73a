/** The pages of keys and folders, against a plain list. */
import { KeyValue, prefixEnd, type RangeOptions } from '@understudy/client';
import { PermissionType } from '@understudy/protocol';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listKeys } from '../src/keys/listing.js';
import { accessOf } from '../src/keys/spans.js';

const bytes = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'latin1'));
const text = (key: Uint8Array): string => Buffer.from(key).toString('latin1');
const word = (minLength: number, maxLength: number) =>
  fc.string({ unit: fc.constantFrom('a', 'b', 'c', '/', '\0', '\xff'), minLength, maxLength });

/** It fails the test if it is asked for a key that is not allowed. */
function storeOf(keys: readonly string[], isAllowed: (key: string) => boolean) {
  const store = {
    calls: 0,
    range: async (range: unknown, { limit = 0 }: RangeOptions = {}) => {
      store.calls += 1;
      const [from, to] = Object.values(range as Record<string, Uint8Array>).map(text) as [string, string];
      const found = keys.filter((key) => key >= from && (to === '\0' || key < to));
      expect(found.every(isAllowed)).toBe(true);
      const rest = { value: bytes(''), createRevision: 1, modRevision: 1, version: 1, lease: 0n };
      const kvs = found.slice(0, limit).map((key) => new KeyValue({ key: bytes(key), ...rest }));
      const header = { clusterId: 1, memberId: 1, revision: 1, raftTerm: 1 };
      return { header, kvs, count: found.length, more: found.length > limit };
    },
  };
  return store;
}

function readable(prefixes: readonly string[]) {
  const permission = (key: Uint8Array) => ({ permType: PermissionType.READ, key, rangeEnd: prefixEnd(key) });
  return accessOf(prefixes.map(bytes).map(permission)).read;
}

it('the pages have each readable key or its folder once, in order', async () => {
  const keyLists = fc.uniqueArray(word(1, 5), { maxLength: 400, size: 'max' });
  await fc.assert(
    fc.property(keyLists, fc.array(word(0, 2)), word(0, 1), fc.boolean(), async (keys, granted, prefix, flat) => {
      const isAllowed = (key: string): boolean => granted.some((start) => key.startsWith(start));
      const visible = keys.sort().filter((key) => key.startsWith(prefix) && isAllowed(key));
      const rowOf = (key: string): string => key.slice(0, (!flat && key.indexOf('/', prefix.length) + 1) || undefined);
      const request = { readable: readable(granted), prefix: bytes(prefix), flat };
      const listed: string[] = [];
      for (let start: Uint8Array | null = bytes(''); start !== null;) {
        const { rows, next, total } = await listKeys(storeOf(keys, isAllowed), { ...request, start });
        expect(total).toBe(visible.length);
        listed.push(...rows.flatMap((row) => Array(row.kind === 'key' ? 1 : row.keys).fill(text(row.path))));
        start = next;
      }
      expect(listed).toEqual(visible.map(rowOf));
    }),
    { numRuns: 200 },
  );
});

it('a folder costs two calls, however many keys it has', async () => {
  const keys = ['a', 'b', 'c'].flatMap((folder) => Array.from({ length: 5000 }, (_, at) => `${folder}/${at}`)).sort();
  const store = storeOf(keys, () => true);
  const { rows } = await listKeys(store, {
    readable: readable(['']),
    prefix: bytes(''),
    start: bytes(''),
    flat: false,
  });
  expect([rows.length, store.calls]).toEqual([3, 8]);
});
