import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';

const read = (path: string): Promise<string> => readFile(join(import.meta.dirname, '..', path), 'utf8');

test('the example of the README is the one in examples, and runs', async () => {
  expect(await read('README.md')).toContain(`\`\`\`ts\n${await read('examples/apply.ts')}\`\`\``);
  const directory = await mkdtemp(join(tmpdir(), 'state-machine-'));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  vi.stubEnv('TMPDIR', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    log.mockRestore();
    return rm(directory, { recursive: true, force: true });
  });
  await import('../examples/apply.js');
  expect(log.mock.calls).toEqual([['warden']]);
});
