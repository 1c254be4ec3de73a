import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isUnused } from '@understudy/cluster/internal/directory';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { directoryWith } from '../../cluster/test/files.js';
import { findStoppedMember, refuseEtcdDirectory } from '../src/data-directory.js';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'data-directory-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

async function put(...path: string[]): Promise<void> {
  await mkdir(join(directory, ...path.slice(0, -1)), { recursive: true });
  await writeFile(join(directory, ...path), '');
}

it.each([
  ['its database', ['member', 'snap', 'db']],
  ['its log', ['member', 'wal', '0000000000000000-0000000000000000.wal']],
])('a data directory of etcd is refused and left unchanged, recognized by %s', async (_what, file) => {
  await put(...file);
  const before = await readdir(directory, { recursive: true });
  for (const use of [refuseEtcdDirectory, findStoppedMember]) {
    await expect(use(directory)).rejects.toThrow(/is the data directory of an etcd/);
  }
  expect(await readdir(directory, { recursive: true })).toEqual(before);
});

it('a directory with files of etcd can be opened if it also contains a log of Understudy', async () => {
  await put('member', 'snap', 'db');
  await put('member', 'wal', 'identity');
  await expect(findStoppedMember(directory)).resolves.toMatchObject({ member: join(directory, 'member') });
});

it('is unused until a member or a standby has run in it, also if a start has failed before', async () => {
  expect(await isUnused(join(directory, 'none'))).toBe(true);
  await mkdir(join(directory, 'lost+found'));
  await mkdir(join(directory, 'member'));
  expect(await isUnused(directory)).toBe(true);
  await put('member', 'wal', 'identity');
  expect(await isUnused(directory)).toBe(false);
  await rm(join(directory, 'member'), { recursive: true });
  await put('standby.json');
  expect(await isUnused(directory)).toBe(false);
});

it.each(['removed-000001-0000000000000001', 'member.next', 'member.former'])(
  'a directory with %s is not unused',
  async (name) => {
    await put(name, 'data');
    expect(await isUnused(directory)).toBe(false);
  },
);

it('a log that cannot be listed is not treated as absent', async () => {
  await mkdir(join(directory, 'member'));
  await symlink('wal', join(directory, 'member', 'wal'));
  await expect(isUnused(directory)).rejects.toThrow('ELOOP');
  await expect(findStoppedMember(directory)).rejects.toThrow(/^--data-dir: .*ELOOP/);
});

it('a directory whose only copy is the former member is not opened', async () => {
  const path = await directoryWith({ 'member.former/data': 'old' });
  await expect(findStoppedMember(path)).rejects.toThrow('is the only copy');
});
