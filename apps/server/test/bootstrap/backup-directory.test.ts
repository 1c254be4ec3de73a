import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inspectBackupDirectory } from '../../src/bootstrap/sources/backup-directory.js';

const root = await realpath(await mkdtemp(join(tmpdir(), 'backup-directory-')));
const tables = { configured: join(root, 'fstab'), active: join(root, 'mounts') };

beforeAll(async () => {
  for (const name of ['volume', 'empty', 'nfs share', 'auto']) await mkdir(join(root, name));
  await symlink(join(root, 'nfs share'), join(root, 'link'));
  await symlink(join(root, 'gone'), join(root, 'dangling'));
  const row = (name: string, type = 'nfs'): string => `host:/export\t${root}/${name} ${type} defaults 0 0\n`;
  await writeFile(tables.configured, `${row('volume/')}${row('nfs\\040share')}${row('auto')}#${row('empty')}`);
  await writeFile(tables.active, row('volume') + row('auto', 'autofs'));
});
afterAll(() => rm(root, { recursive: true }));

it.each([
  ['volume/team/prod', 'new'],
  ['auto-backups', 'new'],
  ['empty/prod', 'doubtful'],
  ['absent/prod', 'doubtful'],
  ['nfs share', 'unmounted'],
  ['link/prod', 'unmounted'],
  ['auto', 'unmounted'],
  ['volume', 'listable'],
  ['empty', 'listable'],
  ['dangling/prod', 'listable'],
])('the backup directory %s is %s', async (path, kind) => {
  expect(await inspectBackupDirectory(join(root, path), tables)).toMatchObject({ kind });
});

it('a missing top-level directory may be a volume that the container lacks', async () => {
  expect(await inspectBackupDirectory(`/${basename(root)}`, tables)).toEqual({ kind: 'doubtful' });
});
