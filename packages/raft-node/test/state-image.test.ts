import { type FileHandle, mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { writeImage } from '../src/file-state-machine/state-image.js';

test.for([
  ['win32', 'EPERM'],
  ['darwin', 'ENOTSUP'],
] as const)('an image is written on %s, where the sync of a directory fails with %s', async ([platform, code]) => {
  const directory = await mkdtemp(join(tmpdir(), 'state-image-'));
  const handle = await open(join(directory, 'any'), 'w');
  await handle.close();
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await rm(directory, { recursive: true });
  });
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync').mockImplementation(async function (this: FileHandle) {
    if ((await this.stat()).isDirectory()) throw Object.assign(new Error(code), { code });
  });
  await writeImage(join(directory, 'image'), Buffer.from('state'));
  expect(await readFile(join(directory, 'image'), 'utf8')).toBe('state');
});
