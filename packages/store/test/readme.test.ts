import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';

const here = import.meta.dirname;

test('the example of the README is the one in examples, and runs', async () => {
  const readme = await readFile(join(here, '../README.md'), 'utf8');
  const source = await readFile(join(here, '../examples/roles.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await import('../examples/roles.js');
  expect(log.mock.calls).toEqual([['role/7 is intact']]);
});
