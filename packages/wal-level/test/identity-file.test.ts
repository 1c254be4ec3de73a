import { type Disk, systemDisk } from '@understudy/store';
import { expect, test } from 'vitest';
import { raiseIdentityFile, readIdentityFile, writeIdentityFile } from '../src/directory/identity-file.js';
import { temporaryDirectory } from './wal-directory.js';

const identity = { memberId: 1, clusterId: 2, directoryId: 'a'.repeat(32), bootCount: 3, formerClusterId: 0 };
const fail = () => Promise.reject(new Error('EIO'));

test.each(['list', 'read'])('a failed %s does not count as a lost identity file', async (call) => {
  await expect(readIdentityFile({ ...systemDisk, [call]: fail }, await temporaryDirectory())).rejects.toThrow('EIO');
});

test('the identity file is deleted only after its replacement has been synced', async () => {
  const directory = await temporaryDirectory();
  await writeIdentityFile(systemDisk, directory, identity, 0);
  const write: Disk['write'] = (path, content, options) =>
    options.sync ? fail() : systemDisk.write(path, content, options);
  await expect(raiseIdentityFile({ ...systemDisk, write }, directory, identity, { from: 0, to: 3 })).rejects.toThrow(
    'EIO',
  );
  expect(await readIdentityFile(systemDisk, directory)).toMatchObject({ copy: { ok: true }, raisedTo: 0 });
});
