// Three copies that lose their majority, or start from one image.
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expectEventually, freePorts, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Cluster, type GenerationEvent, type JoinOptions, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

type Three = [Cluster, Cluster, Cluster];

const LONG = { timeout: 180_000 };
let folder: string;
let ports: number[];
let started: Cluster[];

beforeEach(async () => {
  folder = mkdtempSync(`${tmpdir()}/generations-`);
  vi.stubEnv('TMPDIR', folder);
  ports = await freePorts(3);
  started = [];
});
afterEach(async () => {
  await Promise.all(started.map((copy) => copy.leave()));
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

async function start(at: number, more: Partial<JoinOptions> = {}): Promise<Cluster> {
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const copy = await join({
    peers,
    port: ports[at],
    secret: 'the secret of this test',
    logger: recordingLogger(),
    ...('dir' in more ? {} : { dir: 'temporary', autoRecover: true }),
    ...more,
  });
  started.push(copy);
  return copy;
}

async function startAll(optionsOf: (at: number) => Partial<JoinOptions>): Promise<Three> {
  const copies = await Promise.all(ports.map((_, at) => start(at, optionsOf(at))));
  await Promise.all(copies.map((copy) => copy.whenReady()));
  return copies as Three;
}

const kept = (at: number) => ({ dir: `${folder}/${at}` });

/** With `dir`, the two others stop without a handover. */
async function survivorWith(options: Partial<JoinOptions>) {
  const [survivor, ...others] = await startAll((at) => (at === 0 ? options : kept(at)));
  const motto = await survivor.value('motto', '');
  await motto.set('kept');
  return { survivor, motto, loseOthers: () => Promise.all(others.map((copy) => copy.leave())) };
}

it('values, leaders and jobs continue in a new generation, after the old leader has lost its lease', LONG, async () => {
  const { survivor, motto, loseOthers } = await survivorWith({});
  const holds: { token: number; held: () => boolean }[] = [];
  const events: GenerationEvent[] = [];
  let runs = 0;
  survivor.onGeneration((event) => events.push(event));
  survivor.lead('outbox', (hold) => holds.push(hold), { ttlSeconds: 25 });
  survivor.cron('tick', '* * * * * *', () => runs++);
  await waitUntil('it leads', () => holds.length === 1);
  const lostAtMs = performance.now();
  await loseOthers();
  const [newcomer] = await Promise.all([start(1), start(2)]);
  await waitUntil('there is an event', () => events.length > 0);
  expect(performance.now() - lostAtMs).toBeGreaterThan(25_000);
  runs = 0;
  await newcomer.whenReady();
  await (await newcomer.value('motto', '')).update((old) => `${old} and changed`);
  await expectEventually('the value follows', () => motto.current === 'kept and changed');
  await waitUntil('the job runs, and it leads again', () => runs > 0 && holds[1]?.held() === true);
  expect(holds[1]?.token).toBeGreaterThan(holds[0]?.token as number);
  expect(events).toMatchObject([{ cause: 'majority-lost', lost: 'recent-changes' }]);
  expect(await new Promise((resolve) => survivor.onGeneration(resolve))).toEqual(events[0]);
});

it.for(['dir', 'temporary data'])('with %s it takes a call, and an old voter joins afterwards', LONG, async (how) => {
  const { survivor, motto, loseOthers } = await survivorWith(how === 'dir' ? kept(0) : { dir: 'temporary' });
  await loseOthers();
  await expect(survivor.recover({ signal: AbortSignal.timeout(1000) })).rejects.toMatchObject({
    name: 'TimeoutError',
  });
  const [first, second] = await Promise.all([start(1, kept(11)), start(2, kept(12))]);
  await waitUntil('it says what to do', () => survivor.status().reason?.includes('cluster.recover()') ?? false);
  await first.recover();
  await motto.update((old) => `${old} and changed`);

  await second.leave({ forGood: true });
  const returned = await start(2, kept(2));
  await returned.whenReady();
  expect((await returned.value('motto', '')).current).toBe('kept and changed');
  expect(returned.status().generation).toMatchObject({ cause: 'majority-lost' });
});

it('with temporary data, the last voter keeps the data for the next start', LONG, async () => {
  const copies = await startAll(() => ({}));
  await (await copies[0].value('motto', '')).set('kept');
  for (const copy of copies) await copy.leave();
  const [first] = await startAll(() => ({}));
  expect((await first.value('motto', '')).current).toBe('kept');
});

it('damaged temporary data does not prevent a start', LONG, async () => {
  const only = { peers: `127.0.0.1:${ports[0]}` };
  const first = await start(0, only);
  await (await first.value('motto', '')).set('lost');
  await first.leave();
  rmSync(`${folder}/${readdirSync(folder)[0]}/data/member/wal/log`, { recursive: true });
  await (await start(0, only)).whenReady();
});

it('after two clusters have met, leaders and locks have higher tokens than either gave out', LONG, async () => {
  const [one, two] = ports.map((port) => `127.0.0.1:${port}`) as [string, string];
  const senior = await start(0, { peers: one });
  const terms: number[] = [];
  senior.lead('outbox', ({ token }) => terms.push(token), { ttlSeconds: 120 });
  const tokenOf = (copy: Cluster) => copy.lock('account', ({ token }) => token, { ttlSeconds: 120 });
  await waitUntil('it leads', () => terms.length === 1);
  await tokenOf(senior);
  const builder = await start(1, { peers: two });
  await builder.whenReady();
  await builder.leave();

  const pid = senior.status().pid as number;
  process.kill(pid, 'SIGSTOP');
  const junior = await start(1, { peers: [one, two] });
  await junior.whenReady();
  const highest = await tokenOf(junior);
  process.kill(pid, 'SIGCONT');
  await waitUntil('it has yielded', () => junior.status().generation?.cause === 'clusters-met');
  await expectEventually('the leader has a higher token', () => (terms.at(-1) as number) > highest);
  expect(await tokenOf(senior)).toBeGreaterThan(highest);
  expect(await tokenOf(junior)).toBeGreaterThan(highest);
  expect(terms).toHaveLength(2);
});

it('clones of one dir become one cluster, and lose no update', LONG, async () => {
  const builder = await start(0, { peers: 'alone', ...kept(9) });
  await (await builder.value('count', 0)).set(10);
  await builder.leave();
  const counts = await Promise.all(
    ports.map(async (_, at) => {
      cpSync(kept(9).dir, kept(at).dir, { recursive: true });
      const copy = await start(at, kept(at));
      await copy.whenReady();
      return (await copy.value('count', 0)).update((old) => old + 1);
    }),
  );
  expect(counts.sort()).toEqual([11, 12, 13]);
});
