import { readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { type AuthState, PermissionType } from '@understudy/mvcc';
import { expect, test } from 'vitest';
import type { RestoreOptions } from '../src/index.js';
import { newArchive, restored, TestMember } from './member.js';

type Change = (auth: AuthState) => unknown;

const range = (key: string, rangeEnd = '') => ({ key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) });
const grant =
  (permType: number, key: string, end = ''): Change =>
  (auth) =>
    auth.grantPermission('app', { permType, ...range(key, end) });
const revoke: Change = (auth) => auth.revokePermission('app', Buffer.from('b'), Buffer.from('d'));
const { read, readWrite } = PermissionType;

const SETUP: Change[] = [
  (auth) => auth.addUser('root', 'root-hash', false),
  (auth) => auth.grantRole('root', 'root'),
  (auth) => auth.addUser('ann', 'ann-hash', false),
  (auth) => auth.addRole('app'),
  (auth) => auth.grantRole('ann', 'app'),
  grant(readWrite, 'b', 'd'),
];

/** Backs up a key, its deletion, and then these changes. */
async function backupsWith(...changes: Change[]) {
  const [archive, member] = [await newArchive(), await TestMember.open()];
  const change = (each: Change) => member.apply(({ auth }) => expect(each(auth)).toMatchObject({ ok: true }));
  const writer = await member.backUp(archive);
  SETUP.forEach(change);
  const revision = member.put('key', 'precious');
  await writer.changesNow();
  member.delete('key');
  changes.forEach(change);
  await writer.changesNow();
  const restore = (options: RestoreOptions = {}) => restored(archive, { revision, access: undefined, ...options });
  return { archive, writer, restore };
}

test.each<[string, ...Change[]]>([
  ['the user "ann"', (auth) => auth.deleteUser('ann')],
  ['a former password of the user "root"', (auth) => auth.changePassword('root', 'new-hash')],
  ['the role "app" of the user "ann"', (auth) => auth.revokeRole('ann', 'app')],
  ['the permission of the role "app" to read and write keys from "b"', revoke],
  ['the permission of the role "app" to read and write keys from "b"', revoke, grant(readWrite, 'b', 'c')],
  ['the permission of the role "app" to write keys from "b"', grant(read, 'b', 'd')],
  ['access without authentication', (auth) => auth.enable()],
])('a restore does not bring back %s unless it is told to', async (revoked, ...changes) => {
  const { archive, restore } = await backupsWith(...changes);
  await expect(restore()).rejects.toMatchObject({
    reason: 'revoked-access',
    message: `the restore would bring back what the newest backup no longer has: ${revoked}`,
  });
  const [earlier, newest] = [await restore({ access: 'earlier' }), await restore({ access: 'newest' })];
  const { users, roles, authEnabled } = (await restored(archive, { access: 'unless-revoked' })).content;
  expect(newest.content).toMatchObject({ users, roles, authEnabled });
  expect(earlier.content).not.toMatchObject({ users, roles, authEnabled });
  expect([earlier.keys, newest.keys]).toEqual([1, 1]);
});

test.each<[string, ...Change[]]>([
  ['nothing has changed'],
  ['a user was added', (auth) => auth.addUser('bob', 'bob-hash', false)],
  ['a permission was widened', revoke, grant(readWrite, 'a', '\0')],
  ['a permission was revoked and granted again', revoke, grant(readWrite, 'b', 'd')],
])('a restore needs no choice if %s', async (_, ...changes) => {
  const { restore } = await backupsWith(...changes);
  expect(await restore()).toMatchObject({ keys: 1, users: 2 });
});

test('a newest backup that is damaged does not show that nothing was revoked', async () => {
  const { archive, restore } = await backupsWith();
  const changes = join(archive.folder, '000001/changes');
  await truncate(join(changes, (await readdir(changes)).sort().at(-1) as string), 40);
  for (const access of ['unless-revoked', 'newest'] as const) {
    await expect(restore({ access })).rejects.toMatchObject({ reason: 'unknown-access' });
  }
  expect(await restore({ access: 'earlier' })).toMatchObject({ keys: 1 });
});

test('a timeline is compared with the one that has replaced it, but not with a rival', async () => {
  const { archive, writer, restore } = await backupsWith();
  const next = await TestMember.open({ ownerId: 'b'.repeat(16), restoredFrom: 'a'.repeat(16) });
  await next.backUp(archive);
  for (const options of [{}, { revision: undefined, timeline: 1 }]) {
    await expect(restore(options)).rejects.toMatchObject({ reason: 'revoked-access' });
  }
  await writer.fullNow();
  await writer.close();
  await expect(restore()).rejects.toMatchObject({ reason: 'branches' });
  expect(await restore({ timeline: 1 })).toMatchObject({ keys: 1, users: 2 });
});
