import { createHash } from 'node:crypto';
import { readdir, readFile, readlink, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { packSnapshot } from '@understudy/mvcc';
import { makeScratchDirectory } from '@understudy/store';
import { expect, onTestFinished, test } from 'vitest';
import { saveSnapshot } from '../src/snapshots/save-snapshot.js';
import { capture } from './capture.js';

const auth = { authEnabled: false, authRevision: 1, users: [], roles: [] };
const version = { createRevision: 2, modRevision: 2, version: 1, lease: 0n, sub: 0, deleted: false };
const history = () => Readable.from([[{ key: Buffer.from('key'), value: Buffer.from('intact'), ...version }]]);
const good = await buffer(packSnapshot({ revision: 2, compactRevision: -1, leases: [], ...auth }, history));

/** The good snapshot with one change, and with the hash of the changed bytes. */
function changed(from: string, to: string): Buffer {
  const body = Buffer.from(good.subarray(0, -32).toString('latin1').replace(from, to), 'latin1');
  return Buffer.concat([body, createHash('sha256').update(body).digest()]);
}

async function* download(bytes: Buffer): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 100) yield bytes.subarray(at, at + 100);
}

async function target(): Promise<{ folder: string; path: string }> {
  const { path: folder, remove } = await makeScratchDirectory('understudy-save');
  onTestFinished(remove);
  return { folder, path: join(folder, 'backup.db') };
}

test.each([
  ['a corrupt record', changed('intact', 'broken')],
  ['a missing record', changed('"records":3', '"records":4')],
  ['a missing end', good.subarray(0, -1)],
])('a snapshot with %s does not replace a good file, and its download ends', async (_what, bytes) => {
  const { folder, path } = await target();
  expect(await saveSnapshot(download(good), path)).toBe('file');
  const blobs = download(bytes);
  await expect(saveSnapshot(blobs, path)).rejects.toThrow(/is damaged.*another member/);
  expect([await readFile(path), await readdir(folder)]).toEqual([good, ['backup.db']]);
  expect((await blobs.next()).done).toBe(true);
});

test('a snapshot of etcd is saved whole, unless its download fails', async () => {
  const { path } = await target();
  const bolt = Buffer.alloc(4096, 7);
  bolt.writeUInt32LE(0xed0cdaed, 16);
  async function* failing(): AsyncGenerator<Uint8Array> {
    yield bolt;
    throw new Error('wrong hash');
  }
  await writeFile(path, 'old');
  await expect(saveSnapshot(failing(), path)).rejects.toThrow('wrong hash');
  expect(await readFile(path, 'utf8')).toBe('old');
  await saveSnapshot(download(bolt), path);
  expect(await readFile(path)).toEqual(bolt);
});

test('a device is not replaced, and what it gets is verified too', async () => {
  const { path } = await target();
  await symlink('/dev/null', path);
  expect(await saveSnapshot(download(good), path)).toBe('stream');
  await expect(saveSnapshot(download(changed('intact', 'broken')), path)).rejects.toThrow('is damaged');
  expect(await readlink(path)).toBe('/dev/null');
});

test('a target that cannot be examined is not treated as absent', async () => {
  const { path } = await target();
  await symlink(path, path);
  await expect(saveSnapshot(download(good), path)).rejects.toThrow('ELOOP');
});

test.each([
  ['/dev/null', 'is not a regular file'],
  ['link', 'ELOOP'],
])('an export does not replace a link to %s', async (destination, reason) => {
  const { folder, path } = await target();
  const link = join(folder, 'link');
  await writeFile(path, good);
  await symlink(destination, link);
  expect(await capture(['snapshot', 'export', path, link])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(reason),
  });
  expect(await readlink(link)).toBe(destination);
});
