import { type Disk, systemDisk } from '@understudy/store';
import { expect, it, vi } from 'vitest';
import { readDiskState } from '../src/bootstrap/probe.js';
import { formerMemberIds, isUnused, setMemberAside } from '../src/directory/data-directory.js';
import { writeKnownMembers } from '../src/directory/known-members.js';
import { createMember } from '../src/directory/replace-member.js';
import { clearStandbyInfo, newStandbyInfo, readStandbyInfo, writeStandbyInfo } from '../src/directory/standby-info.js';
import { formatId } from '../src/records/member-id.js';
import { addFiles, directoryWith, filesIn } from './files.js';

const standbyFile = (more: object) => JSON.stringify({ version: 1, registration: formatId(7), cluster: null, ...more });

it.each([
  ['notes', true, ''],
  ['member.building/data', true, ''],
  ['standby.json', true, standbyFile({})],
  ['standby.json', false, standbyFile({ cluster: {} })],
  ['standby.json', false, '{'],
  ['member/wal/identity', false, ''],
  ['member.next/data', false, ''],
  ['member.former/data', false, ''],
  [`removed-000001-${formatId(7)}/data`, false, ''],
])('a directory with %s is unused: %s (%#)', async (name, expected, content) => {
  expect(await isUnused(await directoryWith({ [name]: content }))).toBe(expected);
});

it.each(['', '{', standbyFile({ version: 2 }), standbyFile({ registration: '' }), standbyFile({ cluster: undefined })])(
  'the standby file %s is refused, and not taken for a missing one',
  async (text) => {
    await expect(readDiskState(await directoryWith({ 'standby.json': text }), systemDisk)).rejects.toThrow(
      'cannot be read',
    );
  },
);

it('the standby file is kept until it is cleared', async () => {
  const path = await directoryWith({});
  expect(await readStandbyInfo(path)).toBeNull();
  const info = newStandbyInfo({ clusterId: formatId(12), members: [], leaderId: '', appliedIndex: 9 });
  await writeStandbyInfo(path, info);
  expect(await readStandbyInfo(path)).toEqual(info);
  expect(Object.keys(await filesIn(path))).toEqual(['standby.json']);
  await clearStandbyInfo(path);
  expect(await readStandbyInfo(path)).toBeNull();
});

it('the data and the id of each former membership are kept, in order', async () => {
  const path = await directoryWith({});
  await expect(setMemberAside(path, 3)).rejects.toThrow('ENOENT');
  for (const id of [11, 10]) {
    await addFiles(path, { 'member/data': `of ${id}` });
    await setMemberAside(path, id);
  }
  expect(await filesIn(path)).toEqual({
    [`removed-000001-${formatId(11)}/data`]: 'of 11',
    [`removed-000002-${formatId(10)}/data`]: 'of 10',
  });
  expect(await formerMemberIds(path)).toEqual([formatId(11), formatId(10)]);
});

it.each(['list', 'read'])('a directory in which %s fails does not count as empty', async (method) => {
  const disk: Disk = { ...systemDisk, [method]: () => Promise.reject(new Error('EIO')) };
  await expect(readDiskState(await directoryWith({}), disk)).rejects.toThrow('EIO');
});

it('the files that remember a cluster are synced', async () => {
  const disk = { ...systemDisk, write: vi.fn<Disk['write']>() };
  await writeStandbyInfo('/data', newStandbyInfo(null), disk);
  await writeKnownMembers('/data', { self: 1, members: [] }, disk);
  expect(disk.write.mock.calls.map(([, , { sync }]) => sync)).toEqual([true, true]);
});

it.each(['member/wal/identity', 'member/state/data'])(
  'a new member does not replace a %s that appeared meanwhile',
  async (name) => {
    const path = await directoryWith({});
    await expect(createMember(path, () => addFiles(path, { [name]: 'kept' }))).rejects.toThrow(
      'has the data of a member',
    );
    expect(await filesIn(path)).toEqual({ [name]: 'kept' });
  },
);
