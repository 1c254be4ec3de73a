// Runs a real vitest on test files that fail only the first time.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { filesToRetry } from '../src/retry-policy.js';
import { ROOT } from '../src/root.mjs';
import type { RunReport } from '../src/run-reporter.js';
import { runStep, type StepResult } from '../src/tier-step.js';

const source = (path: string): string => JSON.stringify(join(ROOT, path));
const once = (body: string, timeoutMs = 60_000): string =>
  `it('test', async () => { if (first) { ${body} } }, ${timeoutMs});`;
const WAIT = `await waitUntil('a leader', () => false, 1)`;
const HANG = 'await new Promise(() => {})';

const TIMEOUTS = {
  wait: once(WAIT),
  test: once(HANG, 1),
  hook: `describe('suite', () => { beforeAll(async () => { ${HANG} }, 1); it('test', () => {}) })`,
  signal: once('await sleep(60_000, null, { signal: AbortSignal.timeout(1) })'),
  client: once(`throw Object.assign(new Error('late'), { code: 'DEADLINE_EXCEEDED' })`),
  start: once(`const server = new ServerProcess(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)']);
    server.start();
    await server.answers('no URL', 1).finally(() => server.stop())`),
};
const FINAL = {
  assertion: once('expect(1).toBe(2)'),
  wording: once(`throw new Error('not within 1 ms: timed out')`),
  lost: once(`await expectEventually('the write', () => false, 1)`),
  'lost-at-test-timeout': once(`await expectEventually('the write', () => false)`, 1),
  'assertion-in-probe': once(`await waitUntil('the write', () => expect(1).toBe(2), 1)`),
  'violation-in-probe': once(
    `let n = 0; await waitUntil('a read', () => expectSafe('stale', n++ === 0 ? [1] : []) ?? true)`,
  ),
  'assertion-and-timeout': once(`expect.soft(1).toBe(2); ${WAIT}`),
  'assertion-in-hook': `describe('suite', () => { afterAll(() => expect(1).toBe(2)); ${once(WAIT)} })`,
  crash: once(`const server = new ServerProcess(process.execPath, ['-e', '']);
    server.start();
    await server.answers('no URL')`),
  unloadable: `import './missing.js'`,
};

let root: string;
beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
  root = mkdtempSync(join(tmpdir(), 'understudy-step-'));
  mkdirSync(join(root, 'seen'));
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true, force: true });
});

function run(files: Readonly<Record<string, string>>, project = 'e2e'): Promise<StepResult> {
  const setupFiles = join(ROOT, 'tools/npm-scripts/test-setup.ts');
  const test = { name: project, globals: true, isolate: false, maxWorkers: 1, tags: [{ name: 'slow' }], setupFiles };
  writeFileSync(join(root, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })}`);
  for (const [name, body] of Object.entries(files)) {
    const code = `import { existsSync, writeFileSync } from 'node:fs';
      import { setTimeout as sleep } from 'node:timers/promises';
      import { expectEventually, expectSafe, ServerProcess, waitUntil } from ${source('tools/testbed/src/index.ts')};
      const first = !existsSync('seen/${name}');
      writeFileSync('seen/${name}', '');
      ${body}`;
    writeFileSync(join(root, `${name}.test.js`), code);
  }
  const step = { name: 'tests', bin: 'vitest', args: ['run', '--tagsFilter=!slow'], counted: true, quiet: true };
  return runStep(step, { root, folder: root, output: 'ignore' });
}

it('timeouts can be retried, in up to three files, and all other failures are final', async () => {
  const all = { ...TIMEOUTS, ...FINAL };
  expect(await run(all)).toMatchObject({ ok: false, passed: 0, retried: [] });
  const { files } = JSON.parse(readFileSync(join(root, 'tests.vitest.json'), 'utf8')) as RunReport;
  expect(files.filter(({ failed }) => failed > 0)).toHaveLength(Object.keys(all).length);
  const retryable = files.flatMap((file) => filesToRetry({ files: [file], complete: true }));
  expect(retryable.map(({ path }) => /([\w-]+)\.test/.exec(path)?.[1]).sort()).toEqual(Object.keys(TIMEOUTS).sort());
  expect(filesToRetry({ files: retryable.slice(0, 3), complete: true })).toHaveLength(3);
  expect(filesToRetry({ files: retryable.slice(0, 4), complete: true })).toEqual([]);
});

it('only the file that timed out is retried, and the result names its test', async () => {
  const other = `it('runs once', () => expect(first).toBe(true));
    it.skip('skipped', () => {});
    it('deferred', { tags: ['slow'] }, () => {});`;
  expect(await run({ other, wait: TIMEOUTS.wait })).toMatchObject({
    ok: true,
    passed: 2,
    failed: 0,
    skipped: 1,
    deferred: 1,
    failures: [],
    unexpectedSkips: ['other.test.js > skipped'],
    retried: ['wait.test.js > test'],
  });
});

it('a second timeout is final', async () => {
  const result = await run({ wait: `it('test', async () => { ${WAIT} })` });
  expect(result).toMatchObject({ ok: false, failed: 1, retried: ['wait.test.js > test'] });
});

it('the result has one line for each failed test, with its error', async () => {
  const { failures } = await run({ broken: once(`throw new Error('no leader:\\n  n1 is down')`) });
  expect(failures).toEqual(['broken.test.js > test: no leader: n1 is down']);
});

it('a timeout of a unit test is final', async () => {
  expect(await run({ wait: TIMEOUTS.wait }, 'unit')).toMatchObject({ ok: false, failed: 1, retried: [] });
});

it.each([
  ['a failed assertion', FINAL.assertion],
  ['an unhandled rejection', once(`Promise.reject(new Error('lost')); await sleep(1)`)],
])('a timeout does not hide %s in another file', async (_, other) => {
  expect(await run({ wait: TIMEOUTS.wait, other })).toMatchObject({ ok: false, retried: [] });
});
