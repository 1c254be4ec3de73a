import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { smallSnapshot } from './small-snapshot.js';

const read = (path: string): Promise<string> => readFile(join(import.meta.dirname, '..', path), 'utf8');

test('the example of the README is the one in examples, and runs', async () => {
  expect(await read('README.md')).toContain(`\`\`\`ts\n${await read('examples/restore.ts')}\`\`\``);
  const directory = await mkdtemp(join(tmpdir(), 'data-dir-'));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  await writeFile(join(directory, 'backup.db'), smallSnapshot());
  const { argv } = process;
  process.argv = ['node', 'restore.js', join(directory, 'backup.db'), join(directory, 'a')];
  onTestFinished(() => {
    process.argv = argv;
    log.mockRestore();
    return rm(directory, { recursive: true, force: true });
  });
  await import('../examples/restore.js');
  expect(log.mock.calls).toEqual([[expect.stringMatching(/^revision \d{13,}, keys: 1$/)]]);
});
