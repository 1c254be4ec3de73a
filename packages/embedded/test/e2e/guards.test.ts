// Writes from the callbacks of locks and leaders.
import { once } from 'node:events';
import { waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, type Hold, type Job, type JobRun, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await join({ peers: 'alone', logger: recordingLogger() });
  await cluster.whenReady();
});
afterAll(() => cluster.leave());

const takeAway = (name: string) => cluster.client.delete({ prefix: `embedded/locks/${name}/` }, { unguarded: true });
const outcomeOf = (write: Promise<unknown>) =>
  write.then(
    () => 'made',
    ({ code }) => code,
  );

/** Starts work that waits until the returned function is called. */
function later<T>(work: () => Promise<T>): () => Promise<T> {
  const gate = new EventTarget();
  const result = once(gate, 'open').then(work);
  return () => {
    gate.dispatchEvent(new Event('open'));
    return result;
  };
}

it.for(['lock', 'tryLock'] as const)('a callback of %s writes only while it holds the lock', async (call) => {
  const value = await cluster.value(call, 0);
  await cluster[call](call, async ({ signal }) => {
    await value.set(1);
    await takeAway(call);
    await expect(value.update((old) => old + 1)).rejects.toMatchObject({ name: 'ClusterError', code: 'lost' });
    await expect(value.set(2)).rejects.toThrow('{ unguarded: true }');
    await expect(cluster.client.put(call, '')).rejects.toMatchObject({ code: 'FAILED_PRECONDITION' });
    expect(signal.aborted).toBe(true);
    expect(await value.update((old) => old + 10, { unguarded: true })).toBe(11);
  });
});

it('what a callback has started is free after the release, and stays guarded after a loss', async () => {
  const value = await cluster.value('started', 0);
  const released = await cluster.lock('started', () => later(() => value.set(1)));
  const lost = await cluster.lock('started', () => takeAway('started').then(() => later(() => value.set(2))));
  expect([await outcomeOf(released()), await outcomeOf(lost()), value.current]).toEqual(['made', 'lost', 1]);
});

it("a former leader's timers and listeners write nothing", async () => {
  const [value, trigger] = [await cluster.value('led', 0), await cluster.value('trigger', 0)];
  const writes: Promise<string>[] = [];
  const write = () => writes.push(outcomeOf(value.set(2)));
  let timer: (() => Promise<unknown>) | undefined;
  const leader = cluster.lead('led', async ({ signal }) => {
    await value.set(1);
    signal.addEventListener('abort', write);
    trigger.onChange(write);
    timer = later(async () => write());
  });
  await waitUntil('it leads', () => timer !== undefined);
  await leader.stop();
  await Promise.all([timer?.(), trigger.set(1)]);
  expect([...(await Promise.all(writes)), value.current]).toEqual(['lost', 'lost', 'lost', 1]);
});

it('a lost callback that opens or changes a value does not guard the listeners of other code', async () => {
  const echo = await cluster.value('echo', 0);
  const open = async () => {
    await takeAway('opener');
    const value = await cluster.value('opened', 0);
    return { value, change: later(() => value.set(1, { unguarded: true })) };
  };
  const { value, change } = await cluster.lock('opener', open);
  const heard = new Promise((resolve) => value.onChange((n) => resolve(outcomeOf(echo.set(n)))));
  await change();
  expect(await heard).toBe('made');
});

it("a lost callback still takes locks, since those are the package's own writes", async () => {
  await using copy = await join({ peers: 'alone', logger: recordingLogger() });
  await copy.whenReady();
  const lock = await copy.client.lock('outer');
  await lock.release();
  expect(await lock.run(() => copy.lock('first of its cluster', (hold: Hold) => hold.token))).toBeGreaterThan(0);
});

const EVERY_SECOND = '* * * * * *';

it('a job ends with the leadership that made it, so that the next one can make it again', async () => {
  const jobs: Job[] = [];
  const leader = cluster.lead('scheduler', () => jobs.push(cluster.cron('yearly', '@yearly', () => {})));
  await waitUntil('it leads', () => jobs.length === 1);
  await cluster.client.lease.revoke((await cluster.client.getAll('embedded/leaders/scheduler/')).kvs[0]!.lease);
  await waitUntil('it leads again', () => jobs.length === 2);
  expect(jobs.map(({ next }) => next)).toEqual([null, expect.any(Date)]);
  await leader.stop();
  expect(jobs[1]?.next).toBeNull();
});

it("the end of a leadership aborts its job's run, whose listeners write nothing", async () => {
  const { promise: started, resolve } = Promise.withResolvers<void>();
  const writes: Promise<string>[] = [];
  const run = ({ signal }: JobRun) => {
    signal.addEventListener('abort', () => writes.push(outcomeOf(cluster.client.put('aborted', ''))));
    resolve();
    return once(signal, 'abort');
  };
  const leader = cluster.lead('runner', () => cluster.cron('long', EVERY_SECOND, run));
  await started;
  await leader.stop();
  expect(await Promise.all(writes)).toEqual(['FAILED_PRECONDITION']);
});

it('a job claims no time after the loss of its lock, also before this copy knows of the loss', async () => {
  let runs = 0;
  await cluster.lock('unnoticed', async () => {
    await takeAway('unnoticed');
    const job = cluster.cron('unnoticed', EVERY_SECOND, () => runs++);
    await waitUntil('the job ends or runs', () => job.next === null || runs > 0);
  });
  expect([runs, (await cluster.client.get('embedded/jobs/unnoticed')).kv]).toEqual([0, undefined]);
});

it('a job goes on after the release of its lock, and ends if the release finds the lock lost', async () => {
  let runs = 0;
  const released = await cluster.lock('maker', () => cluster.cron('released', EVERY_SECOND, () => runs++));
  const lost = await cluster.lock('maker', () =>
    takeAway('maker').then(() => cluster.cron('lost', '@yearly', () => {})),
  );
  const before = runs;
  await waitUntil('the job runs', () => runs > before);
  expect([released.next, lost.next]).toEqual([expect.any(Date), null]);
  await released.stop();
});

it('a task of node-cron claims no time after the loss of its lock', async () => {
  const claim = () => cluster.runCoordinator.shouldRun('task:2030-01-01T00:00:00.000Z');
  const refused = await cluster.lock('task', () => takeAway('task').then(() => outcomeOf(claim())));
  expect([refused, await claim()]).toEqual(['lost', true]);
});
