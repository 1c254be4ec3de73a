import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';

const here = import.meta.dirname;

test('the example of the README is the one in examples, and prints what it says', async () => {
  const readme = await readFile(join(here, '../README.md'), 'utf8');
  const source = await readFile(join(here, '../examples/keep-a-log.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await import('../examples/keep-a-log.js');
  expect(readme).toContain(`\`\`\`text\n${log.mock.calls.join('\n')}\n\`\`\``);
});
