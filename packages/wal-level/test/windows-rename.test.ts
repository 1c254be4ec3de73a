import { join } from 'node:path';
import { type Disk, makeScratchDirectory, systemDisk } from '@understudy/store';
import { expect, it, onTestFinished, vi } from 'vitest';
import { setAside } from '../src/directory/damaged-level.js';

it.each([
  ['win32', ['release', 'rename']],
  ['linux', ['rename']],
] as const)('on %s, a damaged store is set aside by %j', async (name, expected) => {
  const scratch = await makeScratchDirectory('understudy-wal');
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
  onTestFinished(() => platform.mockRestore());
  onTestFinished(scratch.remove);
  const steps: string[] = [];
  const disk: Disk = { ...systemDisk, rename: async () => void steps.push('rename') };
  await setAside(disk, join(scratch.path, 'log'), async () => void steps.push('release'));
  expect(steps).toEqual(expected);
});
