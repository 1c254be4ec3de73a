import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatPolicySettings, policySettingNames, resolvePolicy } from '@understudy/membership';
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

it('the page of membership has every setting of the policy, and its default', async () => {
  const page = await readFile(join(import.meta.dirname, '../../../docs/membership.md'), 'utf8');
  const resolved = resolvePolicy();
  if (!resolved.ok) throw new Error(resolved.text);
  const written = new Map(formatPolicySettings(resolved.policy).map((word) => word.split('=', 2) as [string, string]));
  const table = page.slice(page.indexOf('| policy | default |'), page.indexOf('`--policy "name=value'));
  const rows = table.split('\n').flatMap((line) => {
    const [, names = '', defaults = ''] = line.split('|');
    const values = [...defaults.matchAll(/`([^`]+)`/g)].map(([, value]) => value);
    return [...names.matchAll(/`(\w+)`/g)].map(([, name], at) => [name, values[at]] as const);
  });
  expect(rows.map(([name]) => name).sort()).toEqual(policySettingNames().sort());
  // That of promoteMaxLag follows from two flags.
  for (const [name, value] of rows)
    if (name !== 'promoteMaxLag') expect([name, value]).toEqual([name, written.get(name as string)]);
});
