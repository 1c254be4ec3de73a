import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isEtcdData } from '../src/index.js';
import { type Content, put, read, sample, scratch, textOf, write } from './samples.js';

test.each([0, 1, 40, 3500])('a snapshot of %i revisions is read as it was written', async (revisions) => {
  const content = sample(revisions);
  const file = await write(join(scratch(), 'file'), content);
  expect(await isEtcdData(file)).toBe(true);
  expect(textOf(await read(file))).toBe(textOf(content));
});

test('names that are longer than a page make a tree that can be read', async () => {
  const { state } = sample(0);
  const roles = [...'abcdefg'].map((letter) => ({ name: letter.repeat(5000), permissions: [] }));
  const file = await write(join(scratch(), 'file'), { state: { ...state, roles }, history: [] });
  expect((await read(file)).state.roles).toEqual(roles);
});

test('the revision is that of the compaction if that has removed the last change', async () => {
  const { state, history } = sample(3);
  const content = { history, state: { ...state, revision: 2 ** 40, compactRevision: 2 ** 40 } };
  expect(textOf(await read(await write(join(scratch(), 'file'), content)))).toBe(textOf(content));
});

const { state, history } = sample(3);
const [lease, user] = [state.leases[0], state.users[0]] as [
  Content['state']['leases'][0],
  Content['state']['users'][0],
];

test.each<[Partial<Content>, RegExp]>([
  [{ history: history.toReversed() }, /change 0 of revision 3 is out of order/],
  [{ history: history.toSpliced(1, 1) }, /revision 3 lacks a change, and is not compacted/],
  [{ history: [...history, put(4, 'k', 'v', { sub: 2 })] }, /revision 4 lacks a change/],
  [{ history: [put(2, '', 'v')] }, /has no key/],
  [{ history: [put(2, 'k', 'v', { createRevision: 3 })] }, /has the create revision 3/],
  [{ state: { ...state, revision: 3 } }, /the revision is 3, and the history ends at 4/],
  [{ state: { ...state, compactRevision: 5 } }, /revision 5 of 4 is compacted/],
  [{ state: { ...state, leases: [{ ...lease, ttl: 1.5 }] } }, /out of range/],
  [{ state: { ...state, users: [user, user] } }, /"root" twice/],
  [{ state: { ...state, users: [{ ...user, name: 'n'.repeat(40_000) }] } }, /has 40000 bytes; etcd stores 1 to 32768/],
])('the writer refuses what etcd cannot have, and keeps the former file: %#', async (wrong, message) => {
  const folder = scratch();
  await writeFile(join(folder, 'file'), 'former');
  await expect(write(join(folder, 'file'), { state, history, ...wrong })).rejects.toThrow(message);
  expect(await readdir(folder)).toEqual(['file']);
  expect(await readFile(join(folder, 'file'), 'utf8')).toBe('former');
});

test('a database without its hash is read only if the check is off', async () => {
  const file = await write(join(scratch(), 'file'), { state, history });
  await writeFile(file, (await readFile(file)).subarray(0, -32));
  await expect(read(file)).rejects.toMatchObject({ code: 'no-hash' });
  expect(textOf(await read(file, { checkHash: false }))).toBe(textOf({ state, history }));
});

test('other files and folders are foreign', async () => {
  const folder = scratch();
  await writeFile(join(folder, 'file'), 'text');
  for (const path of [folder, join(folder, 'file')]) {
    expect(await isEtcdData(path)).toBe(false);
    await expect(read(path)).rejects.toMatchObject({ code: 'foreign' });
  }
});

test('the example of the README is the one in examples, and runs', async () => {
  const readme = await readFile(join(import.meta.dirname, '../README.md'), 'utf8');
  const source = await readFile(join(import.meta.dirname, '../examples/copy.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const folder = scratch();
  const from = await write(join(folder, 'from'), { state, history });
  vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'example', from, join(folder, 'to')]);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  await import('../examples/copy.js');
  expect(log.mock.calls).toEqual([['revision 4, without 2 users']]);
  const copy = await read(join(folder, 'to'));
  expect([copy.state.users, textOf(copy.history)]).toEqual([[], textOf(history)]);
});
