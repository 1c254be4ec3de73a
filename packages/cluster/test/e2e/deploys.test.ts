// The slips of a typed app's releases. The simulator runs whole deploys.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { PATIENT } from '../bank.js';
import { machines, PATIENCE } from '../machines.js';
import { deploy } from './deploy.js';

const sell = (state: { revenue: number }) => ++state.revenue;
const first = defineState({ initial: { revenue: 1 }, commands: { sell } });
const second = defineState({ initial: { revenue: 1 }, commands: { sell, pair: (state) => (state.revenue += 2) } });
const migrating = (migrate: (state: { revenue: number }) => void) =>
  defineState({ initial: { revenue: 100 }, commands: { sell }, migrate });
const inCents = migrating((state) => {
  state.revenue *= 100;
});

it('a state and its backup are migrated once, and a new cluster is not', async () => {
  const [a] = await machines(1);
  const restoreFrom = join(a.directory, '..', 'backup');
  await (await deploy(a, first)).backup(restoreFrom, PATIENT);
  await expect(
    deploy(
      a,
      migrating(() => JSON.parse('')),
      { version: 1 },
    ),
  ).rejects.toThrow('has thrown for version 1');
  for (const revenue of [101, 102])
    expect(await (await deploy(a, inCents, { version: 1 })).propose('sell')).toBe(revenue);
  for (const options of [{}, { restoreFrom }]) {
    await a.wipe();
    expect(await (await deploy(a, inCents, { version: 1, ...options })).propose('sell')).toBe(101);
  }
});

it('a backup from before cluster version 6 gets the later fields, and one from after it needs their migration', async () => {
  const [a] = await machines(1);
  const restoreFrom = join(a.directory, '..', 'backup');
  const withFee = defineState({ initial: { revenue: 1, fee: 2 }, commands: { sell } });
  await (await deploy(a, first, { maxClusterVersion: 5 })).backup(restoreFrom, PATIENT);
  await a.wipe();
  expect(await (await deploy(a, withFee, { restoreFrom })).read((state) => state, PATIENT)).toEqual({
    revenue: 1,
    fee: 2,
  });
  await a.wipe();
  await (await deploy(a, first)).backup(restoreFrom, PATIENT);
  await a.wipe();
  await expect(deploy(a, withFee, { restoreFrom }).then(({ ended }) => ended)).rejects.toThrow('state.fee ??=');
});

it('a command can be rolled back until it is used, and retired with a higher version', async () => {
  const [a] = await machines(1);
  for (const state of [second, first]) await (await deploy(a, state as typeof first)).propose('sell');
  await (await deploy(a, second)).propose('pair');
  await expect(deploy(a, first)).rejects.toThrow('this code lacks "pair"');
  for (const revenue of [6, 7]) expect(await (await deploy(a, first, { version: 1 })).propose('sell')).toBe(revenue);
});

it('a rollback is refused by its peers or by the log, and the command stays enabled', { tags: ['slow'] }, async () => {
  const [a, b, c] = await machines(3);
  const [kept] = await Promise.all([deploy(a, second), deploy(b, second), deploy(c, second)]);
  await kept.propose('sell', undefined, PATIENT);
  await c.replica.ready(PATIENT);
  await c.replica.stop();
  await kept.propose('pair');
  await expect(deploy(c, first)).rejects.toThrow('this code lacks "pair"');
  await expect(deploy(c, first, { peers: [c.url] }).then(({ ended }) => ended)).rejects.toThrow(
    'this code lacks "pair"',
  );
  expect(await kept.propose('pair')).toBe(6);
});

class Show {
  taken = 0;
  book(): number {
    return ++this.taken;
  }
}

/** Only before cluster version 6 can a command store a value that is not plain data. */
const HELD = { maxClusterVersion: 5 };

const careless = defineState({
  initial: { value: null as unknown },
  commands: {
    store(state, kind: 'instance' | 'function' | 'nothing') {
      state.value = { instance: new Show(), function: sell, nothing: null }[kind];
    },
    book: (state) => (state.value as Show).book(),
  },
});

it('an instance holds the rollout, even if the leader has lost it', { tags: ['slow'] }, async () => {
  const [a, b] = await machines(2);
  const [kept] = await Promise.all([deploy(a, careless, HELD), deploy(b, careless, HELD)]);
  await kept.propose('store', 'instance', PATIENT);
  await b.replica.read(() => 0, PATIENT);
  const text = 'state.value is an instance of Show';
  await expect.poll(() => a.log.join(), PATIENCE).toContain(text);
  const restarted = await deploy(b, careless, HELD);
  await restarted.ready(PATIENT);
  await expect.poll(() => restarted.status().warnings?.join(), PATIENCE).toContain(text);
  expect((await restarted.explain(PATIENT)).plan.join()).toContain(text);
  await expect(restarted.ready({ forRollout: true, timeoutMs: 5000 })).rejects.toThrow(text);
  await kept.propose('store', 'nothing');
  await restarted.ready({ ...PATIENT, forRollout: true });
});

it('a value that cannot be saved stops no member, and a bug is logged', async () => {
  const [a] = await machines(1);
  const file = join(a.directory, '..', 'backup');
  await (await deploy(a, careless, HELD)).propose('store', 'function');
  const replica = await deploy(a, careless, { clusterVersionDelayMs: 0 });
  await expect(replica.backup(file, PATIENT)).rejects.toThrow('cannot be saved');
  await expect
    .poll(() => replica.status().warnings?.join(), PATIENCE)
    .toMatch(/state.value is a function.*the log grows/);
  await expect(replica.propose('book')).rejects.toMatchObject({ code: 'refused', outcome: 'not-applied' });
  expect(a.log).toContain('the command book has thrown a TypeError');
  await replica.propose('store', 'nothing');
  await replica.backup(file, PATIENT);
  await expect.poll(() => replica.status().warnings?.join() ?? '', PATIENCE).not.toContain('plain data');
});
