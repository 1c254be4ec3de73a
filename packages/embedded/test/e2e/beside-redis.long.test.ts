// Measures three copies with this package, and three with redis-semaphore on one Redis, and prints the figures.
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { install } from './installed.js';

const LOCKS = 1000;
const ROUNDS = 3;

interface Copy {
  readonly app: ChildProcess;
  readonly readyMs: number;
  readonly bareBytes: number;
  readonly member?: number;
}

let cwd: string;

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;
const at = (part: number, values: number[]): number =>
  Number(values.sort((a, b) => a - b)[Math.floor(part * values.length)]?.toFixed(2));
const megabytes = (pid: number | undefined): number =>
  Math.round(Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024);

function kill(app: ChildProcess, whom: 'app' | 'machine'): void {
  if (app.signalCode === null) process.kill((whom === 'app' ? 1 : -1) * (app.pid as number), 'SIGKILL');
}

async function start(kind: string, options: object): Promise<Copy> {
  const env = { ...process.env, TMPDIR: cwd };
  const app = fork('timed-copy.mjs', [kind, JSON.stringify(options)], { cwd, env, detached: true, execArgv: [] });
  onTestFinished(() => kill(app, 'machine'));
  return { app, ...(await once(app, 'message'))[0] };
}

async function ask({ app }: Copy, message: object) {
  app.send(message);
  return (await once(app, 'message'))[0] as { durations: number[]; heldAt: number };
}

/** `startCopy` makes the copy with that index, also in place of a killed one. */
async function measure(startCopy: (index: number) => Promise<Copy>) {
  const copies = await Promise.all([0, 1, 2].map(startCopy));
  const firstReadyMs = at(
    0.5,
    copies.map(({ readyMs }) => readyMs),
  );
  const durations: number[] = [];
  for (const copy of copies) durations.push(...(await ask(copy, { times: LOCKS })).durations);
  const appMb = at(
    0.5,
    copies.map(({ app, bareBytes }) => megabytes(app.pid) - bareBytes / 2 ** 20),
  );
  const memberMb = at(
    0.5,
    copies.map(({ member }) => (member === undefined ? 0 : megabytes(member))),
  );
  const takeovers = { app: [] as number[], machine: [] as number[] };
  const laterReady: number[] = [];
  for (let round = 0; round < 2 * ROUNDS; round++) {
    const whom = round < ROUNDS ? 'app' : 'machine';
    const [holder, waiter] = [copies[round % 3], copies[(round + 1) % 3]] as [Copy, Copy];
    await ask(holder, { hold: `round ${round}` });
    const taken = ask(waiter, { hold: `round ${round}` });
    await sleep(1000);
    const killedAt = nowMs();
    kill(holder.app, whom);
    takeovers[whom].push((await taken).heldAt - killedAt);
    const next = await startCopy(round % 3);
    copies[round % 3] = next;
    laterReady.push(next.readyMs);
  }
  expect(Math.min(...takeovers.app, ...takeovers.machine)).toBeGreaterThan(0);
  return {
    'ready, three at once (ms)': firstReadyMs,
    'ready, in place of a killed app (ms)': at(0.5, laterReady.slice(0, ROUNDS)),
    'added to the app (MB)': appMb,
    'member (MB)': memberMb,
    'lock and release, median (ms)': at(0.5, durations),
    'lock and release, 99th percentile (ms)': at(0.99, durations),
    'takeover, app killed (ms)': at(0.5, takeovers.app),
    'takeover, machine killed (ms)': at(0.5, takeovers.machine),
  };
}

describe.skipIf(process.platform !== 'linux' || lacks('redis-server'))('locks', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    cwd = await install('redis-semaphore@5', 'ioredis@5');
  }, 600_000);
  afterAll(() => rmSync(cwd, { recursive: true }));

  it('of this package', async () => {
    const ports = await freePorts(3);
    const options = {
      peers: ports.map((port) => `127.0.0.1:${port}`),
      dir: 'temporary',
      secret: 'the secret of this test',
    };
    const figures = await measure((index) => start('embedded', { ...options, port: ports[index] }));
    console.table(figures);
    expect(figures['takeover, app killed (ms)']).toBeLessThan(figures['takeover, machine killed (ms)']);
  });

  it('of redis-semaphore', async () => {
    const [port] = await freePorts(1);
    const redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], { cwd });
    onTestFinished(() => void redis.kill());
    await new Promise((resolve) => redis.stdout.on('data', (text) => /Ready to accept/.test(text) && resolve(text)));
    console.table({ ...(await measure(() => start('redis', { port }))), 'Redis (MB)': megabytes(redis.pid) });
  });
});
