import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientError, type Keyspace } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import cron from 'node-cron';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Claim } from '../../src/coordination/claims.js';
import { type Cluster, type Hold, join } from '../../src/index.js';
import { isRunning, portsOf, recordingLogger } from './observations.js';

const logged: string[] = [];
let cluster: Cluster;
let keys: Keyspace;

beforeAll(async () => {
  cluster = await join({ peers: 'alone', logger: recordingLogger(logged) });
  keys = cluster.client.namespace('embedded/');
  await cluster.whenReady();
});
afterAll(() => cluster.leave());

const hasLogged = (text: string) => waitUntil(text, () => logged.some((line) => line.includes(text)));

/** The answer to the next transaction is lost; `meanwhile` gets a function that makes it. */
function loseNextAnswer(meanwhile: (make: () => Promise<unknown>) => Promise<unknown>): void {
  const prototype = Object.getPrototypeOf(keys) as Keyspace;
  const spy = vi.spyOn(prototype, 'txn').mockImplementation(async (txn) => {
    spy.mockRestore();
    await meanwhile(() => keys.txn(txn));
    throw new ClientError('UNAVAILABLE', 'the connection broke', { outcome: 'unknown', retryable: true });
  });
}

it.runIf(process.platform === 'linux')('a copy that is alone opens no port', () => {
  expect(portsOf(cluster.status().pid as number)).toEqual([]);
});

describe('a lock', () => {
  it('is held by one caller at a time, with rising tokens, and gives the result of its callback', async () => {
    const seen: number[] = [];
    const work = async ({ token }: Hold): Promise<number> => {
      seen.push(token);
      await cluster.client.get('anything');
      return seen.push(token);
    };
    const results = await Promise.all(Array.from({ length: 5 }, () => cluster.lock('turns', work)));
    expect(results.sort((a, b) => a - b)).toEqual([2, 4, 6, 8, 10]);
    expect(seen).toEqual([...seen].sort());
    expect(new Set(seen).size).toBe(5);
  });

  it('does not wait for one whose name begins with its own', async () => {
    expect(await cluster.lock('a/b', () => cluster.lock('a', () => 'both'))).toBe('both');
  });

  it('passes on what its callback throws, and is free afterwards', async () => {
    const error = new Error('declined');
    await expect(cluster.lock('throws', () => Promise.reject(error))).rejects.toBe(error);
    expect((await cluster.lock('throws', (hold) => hold)).held()).toBe(false);
  });

  it('leaves the queue when its signal is aborted', async () => {
    const holder = await keys.lock('locks/busy');
    const waiting = [100, 50].map((ms) => cluster.lock('busy', () => 'had', { signal: AbortSignal.timeout(ms) }));
    expect(await Promise.allSettled(waiting)).toMatchObject(Array(2).fill({ reason: { name: 'TimeoutError' } }));
    await waitUntil('only the holder is left', async () => (await keys.getAll('locks/busy/')).count === 1);
    await holder.release();
    expect(await cluster.lock('busy', () => 'had')).toBe('had');
  });

  it('serves waiters in order, with two transactions each and no watch', async () => {
    await cluster.lock('order', () => undefined);
    const spies = (['txn', 'watch'] as const).map((call) => vi.spyOn(Object.getPrototypeOf(keys) as Keyspace, call));
    onTestFinished(() => void vi.restoreAllMocks());
    const asked = [...Array(100).keys()];
    const served: number[] = [];
    await Promise.all(asked.map((n) => cluster.lock('order', () => served.push(n))));
    expect(served).toEqual(asked);
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([200, 0]);
  });

  it('queues a request that its callback starts and does not await', async () => {
    const { next } = await cluster.lock('nested', () => ({ next: cluster.lock('nested', () => 'had') }));
    expect(await next).toBe('had');
  });

  it('may be requested by the listener of a value that its callback changes', async () => {
    // A watch that is ahead of the update's answer would call the listener from elsewhere.
    const unchanged = keys.view('unchanged');
    const view = vi.spyOn(Object.getPrototypeOf(keys) as Keyspace, 'view').mockReturnValueOnce(unchanged);
    onTestFinished(() => view.mockRestore());
    const value = await cluster.value('guarded', 0);
    const heard = new Promise((resolve) => value.onChange(() => resolve(cluster.lock('guard', () => 'had'))));
    expect(await Promise.all([heard, cluster.lock('guard', () => value.set(1))])).toEqual(['had', 1]);
  });

  it('goes to the next caller when it is lost, although its callback still runs', async () => {
    const first = cluster.lock('lost', () => keys.delete({ prefix: 'locks/lost/' }).then(() => second));
    const second = cluster.lock('lost', () => 'had');
    expect(await first).toBe('had');
  });

  it('fails the callers behind one that has found no majority', async () => {
    const timeout = new ClientError('DEADLINE_EXCEEDED', 'no leader', { outcome: 'not-applied' });
    const lock = vi.spyOn(Object.getPrototypeOf(keys) as Keyspace, 'lock').mockRejectedValueOnce(timeout);
    const results = await Promise.allSettled([1, 2, 3].map(() => cluster.lock('outage', () => 'had')));
    lock.mockRestore();
    expect(results).toMatchObject(Array(3).fill({ reason: { code: 'unavailable' } }));
  });

  it('is taken by tryLock only if it is free', async () => {
    const attempt = () => cluster.tryLock('try', () => 'had');
    expect(await cluster.lock('try', attempt)).toEqual({ acquired: false });
    const holder = await keys.lock('locks/try');
    expect(await attempt()).toEqual({ acquired: false });
    await holder.release();
    expect(await attempt()).toEqual({ acquired: true, result: 'had' });
  });

  it('is reported as busy by a tryLock whose first answer was lost', async () => {
    await using _held = await keys.lock('locks/busy');
    await cluster.lock('free', () => undefined);
    loseNextAnswer((make) => make());
    expect(await cluster.tryLock('busy', () => undefined)).toEqual({ acquired: false });
  });

  it('is kept, and its callback goes on, if the signal is aborted after the wait', async () => {
    const limit = new AbortController();
    const work = ({ signal, held }: Hold): boolean[] => {
      limit.abort();
      return [signal.aborted, held()];
    };
    expect(await cluster.lock('limited', work, { signal: limit.signal })).toEqual([false, true]);
  });

  it('obeys its signal while the first renewal of its lease has no answer', async () => {
    const limit = new AbortController();
    const keeper = keys.lease.keepAlive((await keys.lease.grant(10)).id);
    await keeper.close();
    const silence = vi.spyOn(Object.getPrototypeOf(keeper) as typeof keeper, 'emit').mockReturnValue(false);
    onTestFinished(() => silence.mockRestore());
    const waiting = cluster.lock('unrenewed', () => 'had', { ttlSeconds: 3600, signal: limit.signal });
    await waitUntil('a renewal was not reported', () => silence.mock.calls.length > 0);
    await keys.get('epoch');
    limit.abort(new Error('too late'));
    await expect(waiting).rejects.toThrow('too late');
  });

  it('counts as lost right after a block that was longer than its lease', async () => {
    await cluster.lock('blocked', ({ held, signal }) => {
      expect(held()).toBe(true);
      const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_000);
      const seen = [signal.aborted, held()];
      clock.mockRestore();
      expect(seen).toEqual([true, false]);
      expect(signal.reason).toMatchObject({ code: 'lost' });
    });
  });
});

describe('a leader', () => {
  it('leads after its callback has returned, and the next one begins when it stops', async () => {
    const holds: Hold[] = [];
    const first = cluster.lead('outbox', (hold) => holds.push(hold));
    await waitUntil('the first leads', () => first.leading);
    const second = cluster.lead('outbox', (hold) => holds.push(hold));
    await waitUntil('the second waits', async () => (await keys.getAll('leaders/outbox/')).count === 2);
    expect([first.leading, second.leading]).toEqual([true, false]);
    await first.stop();
    await waitUntil('the second leads', () => second.leading);
    expect(holds.map(({ signal }) => signal.aborted)).toEqual([true, false]);
    expect(holds[1]?.token).toBeGreaterThan(holds[0]?.token as number);
    await second.stop();
  });

  it('steps down after a stop, also if its callback ignores the signal', async () => {
    const stubborn = cluster.lead('stubborn', () => new Promise(() => undefined));
    await waitUntil('it leads', () => stubborn.leading);
    await stubborn.stop();
    expect(stubborn.leading).toBe(false);
    await waitUntil('its place is free', async () => (await keys.getAll('leaders/stubborn/')).count === 0);
  });

  it('steps down if its callback throws, and stands again', async () => {
    const signals: AbortSignal[] = [];
    const leader = cluster.lead('shaky', ({ signal }) => {
      if (signals.push(signal) === 1) throw new Error('no database');
    });
    await waitUntil('a second term', () => signals.length === 2);
    await hasLogged('steps down: Error: no database');
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
    await leader.stop();
  });
});

describe('a job', () => {
  it('goes on after a run that throws', async () => {
    const dues: number[] = [];
    const job = cluster.cron('tick', '* * * * * *', ({ due }) => {
      if (dues.push(due.getTime()) === 1) throw new Error('no mail');
    });
    expect(() => cluster.cron('tick', '* * * * *', () => undefined)).toThrow('no other job');
    await waitUntil('two runs', () => dues.length >= 2);
    await job.stop();
    await hasLogged('a job has thrown: Error: no mail');
    expect(dues[1]).toBeGreaterThan(dues[0] as number);
    expect(job.next).toBeNull();
  });

  it('runs the latest time that the cluster has missed, and none from before it had the job', async () => {
    await keys.put('schedules/missed/0 0 1 1 * UTC', '2001-06-01T00:00:00.000Z');
    const runs: string[] = [];
    const jobs = ['new', 'missed'].map((name) =>
      cluster.cron(name, '0 0 1 1 *', ({ due }) => runs.push(`${name} ${due.getUTCFullYear()}`)),
    );
    await waitUntil('a run', () => runs.length > 0);
    await Promise.all(jobs.map((job) => job.stop()));
    expect(runs).toEqual([`missed ${new Date().getUTCFullYear()}`]);
  });

  it('does not catch up on a schedule that comes back after a rollback', async () => {
    await keys.put('schedules/back/* * * * * * UTC', '2001-06-01T00:00:00.000Z');
    await keys.put('schedules/back/0 3 * * * UTC', '2002-06-01T00:00:00.000Z');
    const rolledBackAt = Date.now();
    const dues: number[] = [];
    const job = cluster.cron('back', '* * * * * *', ({ due }) => dues.push(due.getTime()));
    await waitUntil('a run', () => dues.length > 0);
    await job.stop();
    expect(dues[0]).toBeGreaterThan(rolledBackAt);
  });

  it('may finish, with locks, while its copy leaves; one that takes too long is reported', async () => {
    const lines: string[] = [];
    const copy = await join({ peers: 'alone', logger: recordingLogger(lines) });
    onTestFinished(() => copy.leave());
    const events: string[] = [];
    const gate = new EventTarget();
    copy.cron('short', '* * * * * *', async () => {
      events.push('began');
      await once(gate, 'open');
      await copy.lock('a', () => events.push('finished'));
    });
    copy.cron('endless', '* * * * * *', ({ signal }) => {
      events.push('began');
      return once(signal, 'abort');
    });
    await waitUntil('both run', () => events.length === 2);
    const left = copy.leave({ jobTimeoutMs: 2000 });
    expect(copy.ready).toBe(false);
    gate.dispatchEvent(new Event('open'));
    await left;
    expect(events).toEqual(['began', 'began', 'finished']);
    expect(lines.filter((line) => line.includes('aborted by leave'))).toEqual([expect.stringContaining('"endless"')]);
  });

  it('with retryOnLeave is run again by the next copy, once', async () => {
    const dir = await mkdtemp(`${tmpdir()}/jobs-`);
    onTestFinished(() => rm(dir, { recursive: true }));
    const options = { peers: 'alone', dir, logger: recordingLogger() } as const;
    const runs: Date[] = [];
    await using first = await join(options);
    first.cron('cut', '* * * * * *', ({ due, signal }) => runs.push(due) && once(signal, 'abort'), {
      retryOnLeave: true,
    });
    await waitUntil('the job runs', () => runs.length === 1);
    await first.leave({ jobTimeoutMs: 0 });
    await using second = await join(options);
    second.cron('cut', '@yearly', ({ due }) => runs.push(due), { retryOnLeave: true });
    await waitUntil('the job runs again', () => runs.length > 1);
    await second.leave();
    expect(runs).toEqual([runs[0], runs[0]]);
  });

  it('has one claim for a time, none for an earlier one, and knows a claim whose answer was lost', async () => {
    const claim = (ms: number): Claim => new Claim(keys, 'jobs/claimed', new Date(ms));
    expect((await Promise.all([claim(2000).make(), claim(2000).make()])).sort()).toEqual([false, true]);
    expect(await claim(1000).make()).toBe(false);
    const unanswered = claim(3000);
    loseNextAnswer((make) => make());
    await expect(unanswered.make()).rejects.toThrow('the connection broke');
    expect([await claim(3000).make(), await unanswered.make()]).toEqual([false, true]);
  });

  it('of node-cron runs in one of two tasks with the same name', async () => {
    const outcomes: string[] = [];
    const options = { name: 'report', distributed: true, runCoordinator: cluster.runCoordinator };
    for (const _ of [1, 2]) {
      const task = cron.schedule('* * * * * *', ({ date }) => void outcomes.push(`ran ${date.getTime()}`), options);
      task.on('execution:skipped', ({ reason }) => void outcomes.push(`${reason}`));
      onTestFinished(() => task.destroy());
    }
    await waitUntil('one is skipped', () => outcomes.includes('not-elected') && outcomes.length >= 2);
    const runs = outcomes.filter((outcome) => outcome !== 'not-elected');
    expect(runs).toEqual([...new Set(runs)].filter((run) => run.startsWith('ran')));
  });
});

describe('a value', () => {
  it('ends the wait of the caller whose signal is aborted, and of no other', async () => {
    const limit = new AbortController();
    const [limited, patient] = [cluster.value('awaited', 1, { signal: limit.signal }), cluster.value('awaited', 1)];
    limit.abort(new Error('too late'));
    await expect(limited).rejects.toThrow('too late');
    expect((await patient).current).toBe(1);
  });

  it('is no longer followed after closeValue, and can be opened again', async () => {
    const closed = await cluster.value('closed', 0);
    await closed.set(1);
    cluster.closeValue('closed');
    await expect(closed.set(5)).rejects.toMatchObject({ code: 'stopped' });
    const reopened = await cluster.value('closed', 0);
    await keys.put('values/closed', '2');
    await waitUntil('the new object follows', () => reopened.current === 2);
    expect(closed.current).toBe(1);
  });

  it('shows its own updates, and follows those of others', async () => {
    const flags = await cluster.value('flags', { beta: false, limits: [1] });
    const heard: boolean[] = [];
    flags.onChange(() => Promise.reject(new Error('no cache')));
    flags.onChange(({ beta }) => heard.push(beta));
    await flags.update((old) => ({ ...old, beta: true }));
    expect(flags.current).toEqual({ beta: true, limits: [1] });
    expect(() => flags.current.limits.push(2)).toThrow(TypeError);
    await keys.put('values/flags', 'no JSON');
    await hasLogged('is not JSON');
    await keys.delete('values/flags');
    await waitUntil('the initial value', () => heard.length === 2);
    expect(heard).toEqual([true, false]);
    await hasLogged('the listener of a value has thrown: Error: no cache');
  });

  it('stays as it is if an update throws, or returns what cannot be stored', async () => {
    const count = await cluster.value('kept', 1);
    await expect(count.update(() => JSON.parse('{'))).rejects.toThrow(SyntaxError);
    await expect(count.update((async () => 2) as never)).rejects.toMatchObject({ code: 'invalid-argument' });
    const rejecting = (): Promise<never> => Promise.reject(new Error('nobody awaits this'));
    await expect(count.update(rejecting as never)).rejects.toThrow('it must be synchronous');
    expect(await count.update((old) => old + 1)).toBe(2);
  });

  it('fails the updates that wait behind one that has found no majority', async () => {
    const count = await cluster.value('backlog', 0);
    const timeout = new ClientError('DEADLINE_EXCEEDED', 'no leader', { outcome: 'not-applied' });
    const get = vi.spyOn(Object.getPrototypeOf(keys) as Keyspace, 'get').mockRejectedValueOnce(timeout);
    const results = await Promise.allSettled([1, 2, 3].map(() => count.update((old) => old + 1)));
    get.mockRestore();
    expect(results).toMatchObject(Array(3).fill({ reason: { code: 'unavailable' } }));
    expect(await count.update((old) => old + 1)).toBe(1);
  });

  it.each([
    ['was made', true, false, 1],
    ['was not made', false, false, 1],
    ['was made before that of another copy', true, true, 11],
    ['lost to that of another copy', false, true, 11],
  ])('is changed once by an update whose answer was lost, and which %s', async (name, isMade, isRaced, expected) => {
    const count = await cluster.value(name, 0);
    loseNextAnswer(async (make) => {
      if (isMade) await make();
      if (!isRaced) return;
      await keys.put(`values/${name}`, isMade ? '11' : '10');
      await keys.put(`writers/${name}`, 'another');
    });
    await count.update((old) => old + 1);
    expect((await keys.get(`values/${name}`)).kv?.json()).toBe(expected);
  });
});

it('wrong arguments are refused by name', async () => {
  const work = (): void => undefined;
  await expect(cluster.lock('', work)).rejects.toThrow("the name for lock is ''");
  await expect(cluster.lock('a', undefined as never)).rejects.toThrow('the callback of lock is undefined');
  await expect(cluster.lock('a', work, { ttl: 5 } as never)).rejects.toThrow("lock has no option 'ttl'");
  expect(() => cluster.lead('a', work, { ttlSeconds: 0.5 })).toThrow('ttlSeconds is 0.5');
  await expect(cluster.value('a', undefined)).rejects.toThrow('the initial state of the value "a" is undefined');
});

it('a member that is killed is started again, with its data, and a lock outlasts that', async () => {
  const pid = cluster.status().pid as number;
  const count = await cluster.value('survivor', 0);
  await cluster.lock(
    'across',
    async ({ held }) => {
      await count.set(7);
      process.kill(pid, 'SIGKILL');
      await waitUntil('another member is ready', () => cluster.ready && cluster.status().pid !== pid);
      expect(await count.update((old) => old + 1)).toBe(8);
      expect(held()).toBe(true);
    },
    { ttlSeconds: 120 },
  );
});

it('leave aborts the callbacks, waits for them, and ends the member; a new cluster has greater tokens', async () => {
  const pid = cluster.status().pid as number;
  let token = 0;
  const wrappedUp = cluster.lock('last', async (hold) => {
    token = hold.token;
    await once(hold.signal, 'abort');
    await sleep(20);
    return hold.held();
  });
  await waitUntil('the lock is held', () => token > 0);
  const waiting = cluster.lock('last', () => 'had').catch((error: unknown) => error);
  await cluster.leave();
  expect([await wrappedUp, await waiting, cluster.ready]).toMatchObject([true, { code: 'stopped' }, false]);
  await waitUntil('the member has ended', () => !isRunning(pid));
  expect(() => cluster.cron('late', '* * * * *', () => undefined)).toThrow('this copy has left the cluster');

  cluster = await join({ peers: 'alone' });
  expect((await cluster.value('survivor', 0)).current).toBe(0);
  expect(await cluster.lock('last', (hold) => hold.token)).toBeGreaterThan(token);
});
