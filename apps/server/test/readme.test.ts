import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';

const readme = await readFile(join(import.meta.dirname, '../README.md'), 'utf8');

it('the example of the README is the one in examples, and serves', async () => {
  const source = await readFile(join(import.meta.dirname, '../examples/embed.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const directory = await mkdtemp(join(tmpdir(), 'embedded-'));
  vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'example', directory]);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  await import('../examples/embed.js');
  expect(log.mock.calls).toEqual([['hello, you'], ['stopped']]);
  await rm(directory, { recursive: true });
});
