import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';

const PACKAGE = new URL('../../', import.meta.url);

it("the README's example prints what its comments say, exits, and counts on in a second run", async () => {
  const example = await readFile(new URL('examples/counter.ts', PACKAGE), 'utf8');
  expect(await readFile(new URL('README.md', PACKAGE), 'utf8')).toContain(`\`\`\`ts\n${example}\`\`\`\n`);

  const cwd = await mkdtemp(join(tmpdir(), 'understudy-counter-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const program = example
    .replace('@understudy/cluster', new URL('dist/index.js', PACKAGE).href)
    .replace('7001, 7002, 7003', (await freePorts(3)).join());
  await writeFile(join(cwd, 'counter.mts'), program);
  const args = ['--import', createRequire(import.meta.url).resolve('tsx'), 'counter.mts'];
  const options = { cwd, env: { ...process.env, FORCE_COLOR: '0' }, timeout: 55_000 };
  const run = async () => (await promisify(execFile)(process.execPath, args, options)).stdout;
  expect(await run()).toBe('5\n10\n15\n15\n15\n15\n');
  expect(await run()).toBe('20\n25\n30\n30\n30\n30\n');
});
