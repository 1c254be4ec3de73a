// The built tool keeps its compiled code between runs, and does not depend on it.
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { runCtl } from './processes.js';

const FOUND = { code: 0, stdout: 'key\nvalue\n', stderr: '' };

let cluster: TestCluster;
let folder: string;
const ctl = (args: readonly string[], cache = folder) =>
  runCtl([`--endpoints=${cluster.endpoints[0]}`, '--command-timeout=30s', '--dial-timeout=30s', ...args], {
    NODE_COMPILE_CACHE: cache,
    NODE_DISABLE_COMPILE_CACHE: undefined,
  });

/** When each file was written. Node's own cache is in the same folder. */
function savedFiles(): number[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.parentPath.startsWith(join(folder, 'understudy-code-')))
    .map(({ parentPath, name }) => statSync(join(parentPath, name)).mtimeMs);
}

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1 });
  await runCtl([`--endpoints=${cluster.endpoints[0]}`, 'put', 'key', 'value']);
});
afterAll(() => cluster.stop());
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'saved-code-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('the code is saved after the first call to a cluster, and not by a run that makes none', async () => {
  for (const args of [['version'], ['get', '--help'], ['get']]) await ctl(args);
  expect(savedFiles()).toEqual([]);
  expect(await ctl(['get', 'key'])).toEqual(FOUND);
  expect(savedFiles()).toHaveLength(1);
});

it('many first runs at once all succeed, and later runs keep the file that they leave', async () => {
  const runs = await Promise.all(Array.from({ length: 8 }, () => ctl(['get', 'key'])));
  expect(runs).toEqual(runs.map(() => FOUND));
  const saved = savedFiles();
  expect(saved).toHaveLength(1);
  expect(await ctl(['get', 'key'])).toEqual(FOUND);
  expect(savedFiles()).toEqual(saved);
});

it('a rare command runs with saved code, and its errors keep their exit code', async () => {
  await ctl(['get', 'key']);
  writeFileSync(join(folder, 'packed'), 'BZh');
  expect(await ctl(['snapshot', 'save', join(folder, 'snapshot')])).toMatchObject({ code: 0 });
  expect(await ctl(['snapshot', 'status', join(folder, 'packed')])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is packed with bzip2'),
  });
});

it('a command works without a word if the folder of the cache cannot be made', async () => {
  writeFileSync(join(folder, 'file'), '');
  expect(await ctl(['get', 'key'], join(folder, 'file', 'cache'))).toEqual(FOUND);
});
