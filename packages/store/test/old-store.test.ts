/** The files of a LevelDB that one process has written for a long time. */
import { readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findLogFault, openLevelStore } from '../src/index.js';
import { readManifest, readManifestFile } from '../src/level-files/manifest.js';
import { findLevelFault } from '../src/level-files/verify.js';
import { completed, writeBatch } from '../src/testing/index.js';
import { temporaryDirectory } from './temporary-directory.js';

/** The manifest has the first and the last key of each table, so long keys make it long. */
async function storeWithLongManifest(): Promise<{ directory: string; manifest: string }> {
  const directory = await temporaryDirectory();
  const store = await openLevelStore(directory, { writeBufferBytes: 64 * 1024 });
  for (let key = 0; key < 20; key++) {
    await writeBatch(store, [{ type: 'put', key: new Uint8Array(100_000).fill(key), value: Uint8Array.of(1) }]);
  }
  await completed((done) => store.close(done));
  return { directory, manifest: join(directory, (await readFile(join(directory, 'CURRENT'), 'latin1')).trim()) };
}

test('a manifest is read in pieces, across which its records reach', async () => {
  const { manifest } = await storeWithLongManifest();
  const bytes = await readFile(manifest);
  expect(bytes.length).toBeGreaterThan(2 * 1024 * 1024);
  expect(readManifest(bytes)?.tables.size).toBeGreaterThan(0);
  expect(await readManifestFile(manifest)).toEqual(readManifest(bytes));
});

test('a manifest may be longer than a file that Node reads at once', async () => {
  const { directory, manifest } = await storeWithLongManifest();
  await truncate(manifest, 2 ** 31 + 1);
  expect(await findLevelFault(directory)).toBeNull();
});

test('logs are in the order of their numbers beyond six digits', async () => {
  const directory = await temporaryDirectory();
  for (const name of ['999999.log', '1000000.log']) await writeFile(join(directory, name), 'cut');
  expect(await findLogFault(directory)).toMatch(/^999999\.log/);
});
