import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type Block, expectOutput, readBlocks } from '../src/page-blocks.js';

const sh = (line: string) => `\`\`\`sh\n${line}\n\`\`\``;
const text = (line: string) => `\`\`\`text\n${line}\n\`\`\``;

function page(...parts: string[]): [Block, Block] {
  const folder = mkdtempSync(join(tmpdir(), 'page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'page.md'), parts.join('\n\n'));
  return readBlocks(join(folder, 'page.md')) as [Block, Block];
}

beforeEach(() => void vi.stubEnv('RECORD_OUTPUT', ''));
afterEach(() => void vi.unstubAllEnvs());

it('output belongs to the commands before it, with at most one paragraph between', () => {
  const near = [sh('a'), sh('b'), text('`B`'), '## Next', sh('c'), 'One\nparagraph.', text('C')];
  const far = [sh('d'), 'One.', 'Two.', text('D'), sh('e'), '## Last', text('E')];
  expect(page(...near, ...far).map(({ heading, commands, output }) => [heading, commands, output])).toEqual([
    [undefined, 'a\n', undefined],
    [undefined, 'b\n', '`B`\n'],
    ['Next', 'c\n', 'C\n'],
    ['Next', 'd\n', undefined],
    ['Next', 'e\n', undefined],
  ]);
});

it('other output fails, unless it settles', async () => {
  const [block] = page(sh('status'), text('ready'));
  await expect(expectOutput(block, 'starting')).rejects.toThrow('page.md shows other output for\nstatus');
  const states = ['starting', 'ready'];
  expect(await expectOutput(block, () => states.shift() as string)).toBe('ready');
});

it('a recording replaces only the output that differs', async () => {
  vi.stubEnv('RECORD_OUTPUT', '1');
  const [first, second] = page(sh('a'), text('in 1s'), sh('a'), text('in 1s'));
  await expectOutput(first, 'in 2s\n');
  await expectOutput(second, 'never\n');
  expect(readFileSync(first.file, 'utf8')).toBe([sh('a'), text('in 1s'), sh('a'), text('never')].join('\n\n'));
});
