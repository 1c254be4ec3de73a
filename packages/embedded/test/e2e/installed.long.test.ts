// The package as a user gets it, in real processes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts, waitUntil } from '@understudy/testbed';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { install, ROOT, run } from './installed.js';
import { isRunning } from './observations.js';

const ALONE = `join({ peers: 'alone' }).then(async (cluster) => {
  console.log(await cluster.lock('a', () => 'held'));
  await cluster.leave();
});`;
const IMPORTING = `import { join } from '@understudy/embedded';\n${ALONE}`;

let cwd: string;
/** The temporary folder of the apps. */
let scratch: string;

beforeAll(async () => {
  cwd = await install();
  scratch = join(cwd, 'tmp');
  mkdirSync(scratch);
}, 600_000);
afterAll(() => rmSync(cwd, { recursive: true }));

function runFile(name: string, text?: string) {
  if (text !== undefined) writeFileSync(join(cwd, name), text);
  return run(process.execPath, [name], { cwd });
}

/** Its process group is killed after the test. */
function start(args: readonly string[], env: object = {}) {
  const options = { cwd, detached: true, env: { ...process.env, TMPDIR: scratch, ...env } };
  const child = spawn(process.execPath, args, { ...options, stdio: ['ignore', 'pipe', 'inherit'] });
  const lines: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  onTestFinished(() => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number), 'SIGKILL');
  });
  const events = (event: string): { app: number; pid: number; token: number }[] =>
    lines.map((line) => JSON.parse(line)).filter((said) => said.event === event);
  return { child, lines, events, nth: (event: string, n = 0) => waitUntil(event, () => events(event)[n] ?? null) };
}

it('works by import and by require, says nothing, and lets the process end', async () => {
  const quiet = { stdout: 'held\n', stderr: '' };
  expect(await runFile('a.mjs', IMPORTING)).toEqual(quiet);
  expect(await runFile('a.cjs', `const { join } = require('@understudy/embedded');\n${ALONE}`)).toEqual(quiet);
});

it.each(['esm', 'cjs'] as const)('in a bundle of %s, says what to mark as external, and works then', async (format) => {
  const outfile = `bundle.${format === 'esm' ? 'mjs' : 'cjs'}`;
  const stdin = { contents: IMPORTING, resolveDir: cwd };
  const options = {
    stdin,
    format,
    outfile,
    absWorkingDir: cwd,
    bundle: true,
    platform: 'node',
    logLevel: 'error',
  } as const;
  await build(options);
  await expect(runFile(outfile)).rejects.toThrow('leave it out of the bundle: --external:@understudy/embedded');
  await build({ ...options, external: ['@understudy/embedded'] });
  expect((await runFile(outfile)).stdout).toBe('held\n');
});

it('the member ends with an app that is killed, and leaves no file', async () => {
  const app = start(['holder.mjs', '{"peers":"alone"}']);
  const { pid } = await app.nth('holds');
  app.child.kill('SIGKILL');
  await waitUntil('the member has ended', () => !isRunning(pid));
  expect(readdirSync(scratch)).toEqual([]);
});

it('the member ends with an app that is killed while it waits in vain for a handover', async () => {
  const ports = await freePorts(3);
  const shared = {
    peers: ports.map((port) => `127.0.0.1:${port}`),
    dir: 'temporary',
    secret: 'the secret of this test',
  };
  const apps = ports.map((port) => start(['holder.mjs', JSON.stringify({ ...shared, port })]));
  const app = await waitUntil('one holds', () => apps.find(({ events }) => events('holds').length > 0) ?? null);
  for (const { child } of apps) if (child !== app.child) process.kill(-(child.pid as number), 'SIGKILL');
  app.child.kill('SIGTERM');
  const { pid } = await app.nth('leaving the cluster');
  app.child.kill('SIGKILL');
  await waitUntil('the member has ended, long before its 25 s are over', () => !isRunning(pid), 15_000);
});

it('workers share one member, which frees the lock of a killed worker and ends with the last one', async () => {
  const app = start(['holder.mjs', '{"peers":"alone"}'], { WORKERS: '3' });
  const { pid } = await app.nth('joined', 2);
  expect(app.events('joined').map((joined) => joined.pid)).toEqual([pid, pid, pid]);
  // The lease would last ten minutes.
  process.kill((await app.nth('holds')).app, 'SIGKILL');
  process.kill((await app.nth('holds', 1)).app, 'SIGTERM');
  const last = await app.nth('holds', 2);
  expect(last.pid).toBe(pid);
  process.kill(last.app, 'SIGTERM');
  await waitUntil('the member has ended', () => !isRunning(pid));
});

it('a port that is taken is named in the error', async () => {
  const [port] = await freePorts(1);
  const options = JSON.stringify({ peers: [`127.0.0.1:${port}`], dir: 'temporary', secret: 'the secret of this test' });
  await start(['holder.mjs', options]).nth('joined');
  await expect(run(process.execPath, ['holder.mjs', options], { cwd })).rejects.toThrow(
    `ClusterError: port: cannot listen on http://127.0.0.1:${port}: the port is in use`,
  );
});

it("the README's example runs", async () => {
  const readme = readFileSync(join(ROOT, 'packages/embedded/README.md'), 'utf8');
  const [, example = ''] = /```ts\n(.*?)```/s.exec(readme) ?? [];
  const stubs = `const db = { settle: () => console.log('settled') }, sendInvoices = () => {}, relayOutbox = () => {};
    const showBeta = () => setImmediate(() => process.kill(process.pid));`;
  const program = `${stubs}\n${example.replace("'dns:app.internal'", "'alone'")}`;
  expect((await runFile('readme.mjs', program)).stdout).toBe('settled\n');
});

it('the example runs three copies, whose announcer is replaced when it is killed', async () => {
  cpSync(join(ROOT, 'examples/web-app'), join(cwd, 'example'), {
    recursive: true,
    filter: (path) => !path.endsWith('node_modules'),
  });
  const [first = 0] = await freePorts(1);
  const { child, lines } = start(['example/three-copies.js', String(first)]);
  const ask = async (copy: number, path: string, method = 'GET') =>
    (await fetch(`http://127.0.0.1:${first + copy - 1}${path}`, { method })).json() as Promise<Record<string, unknown>>;
  for (const copy of [1, 2, 3])
    await waitUntil('it is ready', async () => (await ask(copy, '/ready'))['ready'] === true);
  const sales = await Promise.all([1, 2, 3].map((copy) => ask(copy, '/tickets', 'POST')));
  expect(sales.map(({ ticket }) => ticket).sort()).toEqual([1, 2, 3]);
  const { announcer } = await ask(1, '/');
  process.kill(Number(/\d+(?=\))/.exec(lines.find((line) => line.startsWith(`${announcer} (`)) ?? '')), 'SIGKILL');
  await waitUntil('another announcer, known to all', async () => {
    const offices = await Promise.all([1, 2, 3].map((copy) => ask(copy, '/')));
    return offices.every((office) => office['announcer'] !== announcer && office['sold'] === 3);
  });
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
});
