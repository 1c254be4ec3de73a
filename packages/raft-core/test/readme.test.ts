import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '..', path), 'utf8');

it('the example of the README is the one in examples, and prints what it says', async () => {
  expect(read('README.md')).toContain(`\`\`\`ts\n${read('examples/three-members.ts')}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await import('../examples/three-members.js');
  expect(read('README.md')).toContain(`\`\`\`text\n${log.mock.calls.join('\n')}\n\`\`\``);
});
