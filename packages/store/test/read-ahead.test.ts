import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openLevelStore } from '../src/index.js';
import { completed, readAll, writeBatch } from '../src/testing/index.js';
import { temporaryDirectory } from './temporary-directory.js';

test('a step of a cursor ends with the record that passes readAheadBytes, and later steps read the rest', async () => {
  const store = await openLevelStore(await temporaryDirectory(), { readAheadBytes: 4_500 });
  const value = new Uint8Array(1_000);
  await writeBatch(
    store,
    Array.from({ length: 100 }, (_, i) => ({ type: 'put', key: Uint8Array.of(i), value })),
  );
  const cursor = store.cursor({});
  expect(await promisify(cursor.next.bind(cursor))(100)).toHaveLength(5);
  expect(await readAll(cursor)).toHaveLength(95);
  await completed((done) => store.close(done));
});
