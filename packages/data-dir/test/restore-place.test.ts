import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { addFiles, directoryWith, filesIn } from '../../cluster/test/files.js';
import { openRestorePlace, refuseRunningRestore } from '../src/restore-place.js';
import { holdRestore } from './held-restore.js';

it('a restore deletes only the leftovers of restores to the same directory', async () => {
  const others = { 'a.restoring-by-hand/data': '', 'b.restoring-0123abcd/data': '' };
  const parent = await directoryWith({ ...others, 'a.restoring-0123abcd/data': '' });
  await (await openRestorePlace(join(parent, 'a'))).close();
  expect(await filesIn(parent)).toEqual(others);
});

it('a restore is not published in a directory that has come into use meanwhile', async () => {
  const path = await directoryWith({});
  const place = await openRestorePlace(path);
  await addFiles(path, { 'standby.json': '' });
  await expect(place.publish().finally(place.close)).rejects.toThrow('exists');
  expect(await filesIn(path)).toEqual({ 'standby.json': '' });
});

it.each(['', 'absent'])(
  'a server may start only once a restore to the directory "%s" is over',
  { tags: ['slow'] },
  async (name) => {
    const path = join(await directoryWith({}), name);
    const restore = await holdRestore(path);
    await expect(refuseRunningRestore(path).finally(restore.kill)).rejects.toThrow(`a restore to ${path} is running`);
    await expect(refuseRunningRestore(path)).resolves.toBeUndefined();
  },
);

it('a directory that cannot be listed is not treated as absent', async () => {
  const path = join(await directoryWith({}), 'loop');
  await symlink(path, path);
  await expect(openRestorePlace(path)).rejects.toThrow('ELOOP');
});

it('the refusal of a directory that looks empty names its hidden files', async () => {
  const path = await directoryWith({ '.DS_Store': '' });
  await expect(openRestorePlace(path)).rejects.toThrow('exists and has hidden files: .DS_Store');
});
