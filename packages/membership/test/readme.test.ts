import { readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => vi.restoreAllMocks());

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

async function printed(name: string): Promise<unknown[]> {
  const print = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await import(`../examples/${name}.ts`);
  return print.mock.calls.map(([value]) => value);
}

it('the example of the README is the one that runs here, and prints what it says', async () => {
  expect(read('../README.md')).toContain(`\`\`\`ts\n${read('../examples/promote-when-safe.ts')}\`\`\``);
  const lines = await printed('promote-when-safe');
  expect(read('../README.md')).toContain(`\`\`\`text\n${lines.join('\n')}\n\`\`\``);
});

it('the second example reserves a standby for an unreachable voter, and activates it', async () => {
  expect(await printed('replace-silent-voter')).toEqual([
    '2 of 3 voters answer; quorum 2, spare voters 0',
    'reserve standby s1 (000000000000004d): n3 (0000000000000003) has been unreachable for 100ms',
    'hold: n3 (0000000000000003) has been unreachable for 100ms; after 30m, it is removed',
    'hold: n3 (0000000000000003) has been unreachable for 100ms; after 2s, another may take its place',
    'activate standby s1 (000000000000004d) as a learner: n3 (0000000000000003) has been unreachable for 2s',
  ]);
});
