import { expect, it, onTestFinished, vi } from 'vitest';
import { join } from '../src/index.js';

it.each([
  ['Windows', 'platform', 'win32'],
  ['Bun', 'versions', { ...process.versions, bun: '1.5.0' }],
  ['Deno', 'versions', { ...process.versions, deno: '2.5.0' }],
] as const)('join refuses %s by name', async (name, property, value) => {
  const spy = vi.spyOn(process, property, 'get').mockReturnValue(value);
  onTestFinished(() => spy.mockRestore());
  await expect(join({ peers: 'alone' }).then((cluster) => cluster.leave())).rejects.toMatchObject({
    code: 'cannot-start',
    message: expect.stringContaining(`does not run on ${name}`),
  });
});
