// Typed commands and `initial` on running members, from their first call on.
import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { PATIENT } from '../bank.js';
import { machines } from '../machines.js';
import { deploy } from './deploy.js';

const shop = () =>
  defineState({
    // It is larger than one entry, and differs on each machine.
    initial: { key: randomUUID(), catalogue: 'x'.repeat(2_500_000), orders: new Map<number, number>() },
    commands: {
      order({ orders }, isValid: boolean) {
        const id = Math.random();
        orders.set(id, Date.now());
        if (!isValid) throw new Error('the order is invalid');
        return id;
      },
    },
  });

it('all members have one initial state, one time and one random number, and a throw changes none', async () => {
  const [a, b, c] = await machines(3);
  const all = await Promise.all([a, b, c].map((machine) => deploy(machine, shop())));
  const firstKeys = Promise.all(all.map((replica) => replica.read(({ key }) => key, { ...PATIENT, local: true })));
  const refusal = { code: 'refused', outcome: 'not-applied' };
  await Promise.all(all.map((one) => expect(one.propose('order', false, PATIENT)).rejects.toMatchObject(refusal)));
  expect(new Set(await firstKeys).size).toBe(1);

  const beforeMs = Date.now();
  const id = await all[0]!.propose('order', true, PATIENT);
  const orders = await Promise.all(all.map((replica) => replica.read((state) => [...state.orders], PATIENT)));
  const time = orders[0]?.[0]?.[1];
  expect(orders).toEqual(Array(3).fill([[id, time]]));
  expect(time).toBeGreaterThanOrEqual(beforeMs);
  expect(time).toBeLessThanOrEqual(Date.now());
  for (const { log } of [a, b, c]) expect(log.filter((line) => line.includes('changes were undone'))).toHaveLength(1);
});

it('the version rises to the lowest of the members, whichever of them leads', { tags: ['slow'] }, async () => {
  const release = (version: number) =>
    defineState({
      initial: Object.fromEntries(Array.from({ length: version }, (_, at) => [`v${at + 1}`, 0])),
      commands: { nothing() {} },
      migrate: (state, to) => (state[`v${to}`] ??= to),
    });
  const [a, b, c] = await machines(3);
  await Promise.all([a, b, c].map(async (one) => (await deploy(one, release(1), { version: 1 })).ready(PATIENT)));
  for (const machine of [a, b]) await (await deploy(machine, release(3), { version: 3 })).ready(PATIENT);
  const read = async (version: number) =>
    (await deploy(c, release(version), { version })).read((state) => state, PATIENT);
  expect(await read(2)).toEqual({ v1: 0, v2: 2 });
  expect(await read(3)).toEqual({ v1: 0, v2: 2, v3: 3 });
});
