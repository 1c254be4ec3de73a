import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '@understudy/testbed';
import { expect, onTestFinished, test, vi } from 'vitest';

const here = import.meta.dirname;

test('the example of the README is the one in examples, and runs', async () => {
  const readme = await readFile(join(here, '../README.md'), 'utf8');
  const source = await readFile(join(here, '../examples/serve.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const [port] = await freePorts(1);
  vi.stubEnv('PORT', String(port));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => {
    vi.unstubAllEnvs();
    log.mockRestore();
  });
  await import('../examples/serve.js');
  expect(log.mock.calls).toEqual([['{"count":"7"}']]);
});
