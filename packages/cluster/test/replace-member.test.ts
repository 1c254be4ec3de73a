import { type FileHandle, open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Disk, systemDisk } from '@understudy/store';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type DataDirectory, finishReplacement, installCopy, lockMember } from '../src/directory/data-directory.js';
import { replaceMember } from '../src/directory/replace-member.js';
import { addFiles, directoryWith, filesIn } from './files.js';

const OLD = { 'member/data': 'old' };
const NEW = { 'member/data': 'new' };
const change = ({ member }: DataDirectory) => addFiles(member, { data: 'new' });

it('a change replaces the member only if it succeeds', async () => {
  const path = await directoryWith(OLD);
  const failing = (copy: DataDirectory) => change(copy).then(() => Promise.reject(new Error('half done')));
  await expect(replaceMember(path, failing)).rejects.toThrow('half done');
  expect(await filesIn(path)).toEqual(OLD);
  await replaceMember(path, change);
  expect(await filesIn(path)).toEqual(NEW);
});

it('a copy that cannot be synced is not committed', async () => {
  const path = await directoryWith(OLD);
  const handle = await open(path);
  await handle.close();
  const sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync').mockRejectedValue(new Error('EIO'));
  onTestFinished(() => sync.mockRestore());
  await expect(replaceMember(path, change)).rejects.toThrow('EIO');
  expect(await filesIn(path)).toEqual(OLD);
});

it('a locked member is not replaced, and the copy that the holder builds stays', async () => {
  const files = { ...OLD, 'member.building/data': 'new' };
  const path = await directoryWith(files);
  const log = await systemDisk.openStore(join(path, 'member/wal/log'));
  onTestFinished(() => promisify(log.close).call(log));
  await expect(replaceMember(path, change)).rejects.toMatchObject({ code: 'locked' });
  expect(await filesIn(path)).toMatchObject(files);
});

it.each([
  ['before the commit', { ...OLD, 'member.building/data': 'half' }, OLD],
  ['after the commit', { ...OLD, 'member.next/data': 'new' }, NEW],
  ['between the renames', { 'member.former/data': 'old', 'member.next/data': 'new' }, NEW],
  ['before the cleanup', { 'member.former/data': 'old', ...NEW }, NEW],
])('a crash %s leaves one whole member', async (_when, files, expected) => {
  const path = await directoryWith(files);
  await finishReplacement(path);
  expect(await filesIn(path)).toEqual(expected);
});

it('the former member is not deleted if it is the only copy', async () => {
  const files = { 'member.former/data': 'old' };
  const path = await directoryWith(files);
  await expect(finishReplacement(path)).rejects.toThrow('is the only copy');
  expect(await filesIn(path)).toEqual(files);
});

it.each([installCopy, finishReplacement, lockMember])('%o stops if a listing fails', async (use) => {
  const files = { 'member.former/data': 'old', 'member.next/data': 'new' };
  const path = await directoryWith(files);
  const disk: Disk = { ...systemDisk, list: () => Promise.reject(new Error('EIO')) };
  await expect(use(path, disk)).rejects.toThrow('EIO');
  expect(await filesIn(path)).toEqual(files);
});

it('on Windows, the lock is made read-only and released before the member is renamed', async () => {
  const lock = 'member/wal/log/LOCK';
  const path = await directoryWith({ ...OLD, [lock]: '', 'member.next/data': 'new' });
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  let writeBitsAtRelease: number | undefined;
  const release = async (): Promise<void> => {
    writeBitsAtRelease ??= (await stat(join(path, lock))).mode & 0o222;
  };
  await finishReplacement(path, { ...systemDisk, lockStore: async () => release });
  expect(writeBitsAtRelease).toBe(0);
  expect(await filesIn(path)).toEqual(NEW);
});
