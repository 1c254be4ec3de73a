// The calls that spare an app its own glue.

import { once } from 'node:events';
import { RaftNode, RaftNodeError } from '@understudy/raft-node';
import { expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { defineState, type RunningReplica } from '../../src/index.js';
import { MAX_IDS } from '../../src/state/applied-ids.js';
import { IDENTIFIED_COMMAND } from '../../src/state/entries.js';
import { balanceAt, bank, leaderOf, PATIENT, startBank, startBanks } from '../bank.js';
import { machines, PATIENCE, type Words } from '../machines.js';

const ALONE = { policy: { activeSize: 1 } };

it("a result is the caller's own value at its command, and an id is applied once, on a voter as on a standby", async () => {
  const [a, b] = await machines(1);
  const [voter, standby] = await startBanks([a, b], ALONE);
  const results = await Promise.all([voter, voter, voter, standby, standby].map((one) => one.propose('deposit', 1)));
  expectTypeOf(results).toEqualTypeOf<{ balance: number }[]>();
  expect(results.map(({ balance }) => balance).sort()).toEqual([1, 2, 3, 4, 5]);
  for (const result of results) result.balance = -1;

  for (const replica of [standby, voter]) {
    expect(await replica.propose('deposit', 10, { id: 'once' })).toEqual({ balance: 15 });
    await replica.propose('deposit', 1);
    await expect(replica.propose('deposit', -1)).rejects.toMatchObject({
      code: 'refused',
      outcome: 'not-applied',
      message: 'the amount is negative',
      cause: { name: 'RangeError', code: 'NEGATIVE' },
    });
  }
  await expect(standby.propose('gamble', undefined, { id: 'once' })).rejects.toThrow(
    'was used for the command deposit',
  );
  await expect(voter.propose('toString' as 'gamble')).rejects.toThrow('must be one of deposit, gamble');
  await expect(voter.propose('deposit', 1, { id: '' })).rejects.toThrow('id: must be a string');
  expect(await balanceAt(voter)).toBe(17);
  expect(standby.status()).toMatchObject({ role: 'standby', leader: a.url });
});

it('a command whose answer is lost is retried, and applied once', async () => {
  const replica = await startBank((await machines(1))[0], ALONE);
  const { propose } = RaftNode.prototype;
  let attempts = 0;
  const spy = vi.spyOn(RaftNode.prototype, 'propose').mockImplementation(async function (
    this: RaftNode,
    entry,
    options,
  ) {
    const result = await propose.call(this, entry, options);
    if (entry.at(-1) !== IDENTIFIED_COMMAND || ++attempts === 3) return result;
    throw new RaftNodeError(attempts === 1 ? 'lost' : 'timeout', 'no answer', { outcome: 'unknown' });
  });
  onTestFinished(() => spy.mockRestore());
  expect([await replica.propose('deposit', 5), attempts, await balanceAt(replica)]).toEqual([{ balance: 5 }, 3, 5]);
});

it("automatic ids do not displace a caller's own, also after a restart", { tags: ['slow'] }, async () => {
  const [a, b] = await machines(1);
  const options = { ...ALONE, snapshotEntries: 10_000 };
  const [voter, standby] = await startBanks([a, b], options);
  await voter.propose('deposit', 10, { id: 'payment' });
  for (let sent = 0; sent <= MAX_IDS; sent += 1000)
    await Promise.all(Array.from({ length: 1000 }, () => voter.propose('deposit', 0)));
  await voter.stop();
  for (const replica of [await startBank(a, options), standby])
    expect(await replica.propose('deposit', 10, { id: 'payment' })).toEqual({ balance: 10 });
});

it('a retry sends the bytes of its call, although the caller has reused the buffer', async () => {
  const [a, b] = await machines(2);
  const replica = (await a.start()).replica as RunningReplica<Words>;
  const buffer = Buffer.from('a');
  const proposed = replica.propose(buffer, { ...PATIENT, id: 'first' });
  buffer.write('b');
  await b.start();
  await proposed;
  expect(await a.words()).toEqual(['a']);
});

it('a watch yields the latest value when it has changed, and ends with its signal or the replica', async () => {
  const replica = await startBank((await machines(1))[0], ALONE);
  const abort = new AbortController();
  const [values, aborted] = [replica.watch(({ account }) => account), replica.watch(() => 0, abort)];
  const first = await values.next();
  const second = values.next();
  for (const amount of [0, 1]) await replica.propose('deposit', amount);
  await second;
  for (const amount of [1, 1]) await replica.propose('deposit', amount);
  expect([first, await second, await values.next()].map(({ value }) => value?.balance)).toEqual([0, 1, 3]);

  await aborted.next();
  const ends = [aborted.next(), values.next()];
  abort.abort();
  expect(await ends[0]).toMatchObject({ done: true });
  await expect(replica.whileLeader(() => Promise.reject(new Error('a bug')))).rejects.toThrow('a bug');
  await replica.stop();
  expect(await ends[1]).toMatchObject({ done: true });
});

it('the work of a leader moves with a higher term and ends with the quorum, and local reads go on', {
  tags: ['slow'],
}, async () => {
  const all = await startBanks((await machines(3)).slice(0, 3));
  const runs: { term: number; signal: AbortSignal }[] = [];
  const ended = all.map((replica) =>
    replica.whileLeader(async (run) => {
      runs.push(run);
      await once(run.signal, 'abort');
      run.signal.throwIfAborted();
    }),
  );
  const running = () => runs.filter(({ signal }) => !signal.aborted).map(({ term }) => term);
  await expect.poll(running, PATIENCE).toHaveLength(1);
  const first = await leaderOf(all);
  const { term } = first.status();
  const stopped = first.stop();
  expect(running()).not.toContain(term);
  await stopped;
  await expect.poll(() => running()[0] ?? 0, PATIENCE).toBeGreaterThan(term);

  const last = await leaderOf(all);
  await last.propose('deposit', 7);
  await Promise.all(all.map((replica) => replica !== last && replica.stop()));
  await expect.poll(running, PATIENCE).toEqual([]);
  expect(await last.read(({ account }) => account.balance, { local: true })).toBe(7);
  await expect(last.read(() => 0, { timeoutMs: 200 })).rejects.toThrow();
  await last.stop();
  await Promise.all(ended);
});

it('the signals for a rollout know of a voter that has just stopped', async () => {
  const three = (await machines(3)).slice(0, 3);
  const all = await startBanks(three);
  const leader = await leaderOf(all);
  await leader.ready({ ...PATIENT, forRollout: true });
  const follower = three.find(({ url }) => url !== leader.url)!;
  await follower.replica.stop();
  let isReady = false;
  const ready = leader.ready({ ...PATIENT, forRollout: true }).then(() => {
    isReady = true;
  });
  for (const _ of [1, 2]) expect(await leader.explain(PATIENT)).toMatchObject({ failureTolerance: 0 });
  expect(isReady).toBe(false);
  await startBank(follower);
  await ready;
});

it('a new command is refused until every member has it', { tags: ['slow'] }, async () => {
  const [a, b] = await machines(2);
  const older = defineState({ initial: bank().data, commands: { deposit: bank.commands.deposit } }) as typeof bank;
  const [upgraded, old] = await Promise.all([startBank(a), startBank(b, { state: older })]);
  await expect(upgraded.propose('gamble')).rejects.toMatchObject({
    code: 'refused',
    reason: 'not-deployed',
    message: expect.stringContaining('needs all members upgraded'),
  });
  expect([await balanceAt(upgraded), await balanceAt(old)]).toEqual([0, 0]);
  await old.stop();
  await startBank(b);
  expect(await upgraded.propose('gamble')).toBeGreaterThan(0);
});
