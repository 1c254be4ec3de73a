import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { makeScratchDirectory } from '@understudy/store';
import { expect, onTestFinished, test } from 'vitest';
import { STORE_DIRECTORY } from '../src/directory/layout.js';
import { inspectLog } from '../src/directory/offline.js';

test('a store that cannot be examined is an I/O error, not a lost log', async () => {
  const { path, remove } = await makeScratchDirectory('understudy-unreadable');
  onTestFinished(remove);
  await symlink(STORE_DIRECTORY, join(path, STORE_DIRECTORY));
  await expect(inspectLog(path)).rejects.toMatchObject({ code: 'io', message: expect.stringContaining('ELOOP') });
});
