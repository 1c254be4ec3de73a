// How members stay equal: they join from a copy, follow one version of the rules, and compare their states.
import { pbkdf2Sync } from 'node:crypto';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineState, type RunningReplica } from '../../src/index.js';
import { BRISK, balanceAt, bank, leaderOf, PATIENT, startBank, startBanks } from '../bank.js';
import { machines, PATIENCE, startAll, Words } from '../machines.js';

async function filesIn(folder: string): Promise<string[]> {
  const names = await readdir(folder, { recursive: true });
  return Promise.all(names.sort().map(async (name) => `${name} ${(await stat(join(folder, name))).mtimeMs}`));
}

it.each(['a standby', 'added before its start'])(
  'a member that joins as %s gets the data with which the first one began',
  async (way) => {
    const [a, b] = await machines(1);
    const imported = defineState({ initial: { account: { balance: 100 } }, commands: bank.commands });
    const first = await startBank(a, { state: imported, version: 3 });
    expect(await first.propose('deposit', 10, { id: 'old' })).toEqual({ balance: 107 });
    if (way !== 'a standby') await first.members.addLearner(b.url);
    await expect(startBank(b, { version: 2 })).rejects.toThrow('the cluster has risen to 3');
    const second = await startBank(b, { version: 3 });
    await b.becomes('learner');
    expect(await second.propose('deposit', 10, { id: 'old' })).toEqual({ balance: 107 });
    expect(await second.propose('deposit', 10)).toEqual({ balance: 114 });
  },
);

it('a version takes effect when all members run it, and older code then refuses to start', {
  tags: ['slow'],
}, async () => {
  const [a, b, c, d] = await machines(3);
  const all = await startBanks([a, b, c], { version: 1 });
  const standby = await startBank(d, { version: 1 });
  const plan = async () => (await standby.explain(PATIENT)).plan.join('\n');
  const balances = [(await standby.propose('deposit', 10)).balance];
  for (const [at, machine] of [a, b, c].entries()) {
    if (at > 0) expect(await plan()).toContain('version 1 is in force, not yet 2');
    await machine.replica.stop();
    all[at] = await startBank(machine, { version: 2 });
    await all[at].ready({ ...PATIENT, forRollout: true });
    balances.push((await standby.propose('deposit', 10)).balance);
  }
  expect(balances).toEqual([9, 18, 27, 35]);
  expect(await Promise.all(all.map(balanceAt))).toEqual([35, 35, 35]);
  await expect.poll(plan, PATIENCE).toContain('runs older code, and replaces no voter');

  for (const machine of [d, a]) {
    await machine.replica.stop();
    const before = await filesIn(machine.directory);
    await expect(startBank(machine, { version: 1 })).rejects.toThrow('this code has 1, but the cluster has risen to 2');
    expect(await filesIn(machine.directory)).toEqual(before);
  }
  await startBank(d, { version: 2 });
  await expect.poll(async () => (await all[1].explain()).plan.join(), PATIENCE).not.toContain('older code');
});

it('a leader that differs from the majority hands over and serves nothing, until it is replaced', {
  tags: ['slow'],
}, async () => {
  const three = (await machines(3)).slice(0, 3);
  const all = await startBanks(three);
  const leader = await leaderOf(all);
  const machine = three.find(({ url }) => url === leader.url)!;
  const other = all.find((replica) => replica !== leader)!;
  await leader.read(({ account }) => Object.assign(account, { balance: 1000 }));
  await other.propose('deposit', 1);
  await expect
    .poll(() => leader.status(), PATIENCE)
    .toMatchObject({ isLeader: false, difference: { outvoted: [leader.url] } });
  expect((await other.explain(PATIENT)).plan).toContain(leader.status().waitsFor);
  expect(await leader.propose('deposit', 1)).toEqual({ balance: 2 });
  for (const local of [true, false])
    await expect(leader.read(() => 0, { ...PATIENT, local })).rejects.toMatchObject({ code: 'failed' });

  await leader.stop();
  await machine.start({ ...BRISK, state: bank as never });
  await expect(machine.replica.read(() => 0, PATIENT)).rejects.toThrow('differs');
  await other.setPolicy({ failoverAfterMs: 3000 }, PATIENT);
  await machine.wipe();
  const replaced = await startBank(machine);
  await machine.becomes('voter');
  expect(await balanceAt(replaced)).toBe(2);
  await expect.poll(() => other.status().difference, PATIENCE).toBeNull();
});

it('random numbers are reported, and without a majority all members serve, but hold a rollout', async () => {
  const [a, b, c] = await machines(3);
  const all = await startBanks([a, b, c]);
  await all[0].propose('gamble');
  await expect.poll(() => a.log.join(), PATIENCE).toContain('No majority agrees');
  expect(all[0].status().difference).toMatchObject({ outvoted: [], isCertain: true });
  expect(new Set(await Promise.all(all.map(balanceAt))).size).toBe(3);
  await expect(all[0].ready({ forRollout: true, timeoutMs: 2000 })).rejects.toThrow('No majority agrees');
});

it('an equal state that is serialized differently is not acted upon', { tags: ['slow'] }, async () => {
  class Indented extends Words {
    override serialize = () => Buffer.from(`${JSON.stringify(this.list)}\n`);
  }
  const [a, b, c] = await machines(3);
  await Promise.all([startAll([a], { ...BRISK, state: () => new Indented() }), startAll([b, c], BRISK)]);
  await a.add('word');
  await expect
    .poll(() => (a.replica as RunningReplica<Words>).status(), PATIENCE)
    .toMatchObject({ waitsFor: null, difference: { members: [a.url], outvoted: [], isCertain: false } });
  expect(await a.words()).toEqual(['word']);
});

it('a slow digest is suspended, and the status says so', { tags: ['slow'] }, async () => {
  class Slow extends Words {
    digest(): string {
      for (const before = process.cpuUsage(); process.cpuUsage(before).user < 500_000;)
        pbkdf2Sync('', '', 1000, 8, 'sha1');
      return this.list.join();
    }
  }
  const [a, b] = await machines(2);
  await startAll([a, b], { ...BRISK, state: () => new Slow() });
  await expect
    .poll(() => (a.replica as RunningReplica<Words>).status().warnings?.[0], PATIENCE)
    .toMatch('is not compared');
});
