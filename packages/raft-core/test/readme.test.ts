import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { resolveOptions } from '../src/index.js';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '..', path), 'utf8');

it('the example of the README is the one in examples, and runs', async () => {
  expect(read('README.md')).toContain(`\`\`\`ts\n${read('examples/three-members.ts')}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await import('../examples/three-members.js');
  expect(log.mock.calls).toEqual([[['hi', 'hi', 'hi']]]);
});

it('the reference lists every option and its default', () => {
  const reference = read('REFERENCE.md');
  const shown = (value: unknown): string => (value === Number.MAX_SAFE_INTEGER ? 'no limit' : String(value));
  for (const [name, value] of Object.entries(resolveOptions({ id: 1 }))) {
    if (name === 'id') continue;
    const row = reference.split('\n').find((line) => line.startsWith(`| \`${name}\` |`));
    expect(row, name).toContain(`| ${shown(value)} |`);
  }
});
