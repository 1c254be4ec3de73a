// The manual promises every future Node, and the code still runs on 22 and 24. These are the tests of the code that
// depends most on Node's HTTP, TLS and V8.
import { execFile } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const TESTS = [
  'packages/rpc-server/test',
  'packages/transport-ws/test/snapshot',
  'packages/cluster/test/clone-format',
  'packages/cluster/test/typed/',
  'packages/cluster/test/e2e/deploys',
  'apps/server/test/ways/http',
];

const run = promisify(execFile);

it.for(['22', '24', 'latest'])('ports, peers and typed states work on Node %s', { timeout: 1_800_000 }, async (tag) => {
  const found = await run('npx', ['--yes', `--package=node@${tag}`, 'node', '--print', 'process.execPath']);
  const node = found.stdout.trim();
  const { stdout: version } = await run(node, ['--version']);
  expect(Number.parseInt(version.slice(1), 10)).toBeGreaterThanOrEqual(Number(tag) || 26);

  const vitest = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', '--reporter=dot', ...TESTS];
  // Without this run's own variables, the inner run has no long tests.
  const env = { HOME: process.env['HOME'], NO_COLOR: '1', PATH: `${dirname(node)}${delimiter}${process.env['PATH']}` };
  const { stdout } = await run(node, vitest, { cwd: ROOT, env, maxBuffer: 2 ** 26 }).catch((error) => error);
  expect(stdout, version).toMatch(/Test Files +\d+ passed \(\d+\)/);
});
