// A typed app on real processes: beside the last release of this package, and with a large state.
import { setTimeout } from 'node:timers/promises';
import { LAST_RELEASE, lacksReleases, releasedPackage, sized, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { type Environment, Fleet, type FleetMachine, installApps, statusOf, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';

/** Members are compared every two seconds. */
const OPTIONS = JSON.stringify({ heartbeatIntervalMs: 20, electionTimeoutMs: 2000 });
const RECORDS = Number(process.env['SOAK_RECORDS'] ?? 100_000);
const LOAD_MS = 1000 * Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 30, full: 600 }));

const propose = ({ port }: FleetMachine, name: string, input?: unknown, id?: string) =>
  call(port, 'POST /commands', { name, input, id });

const LONG = { timeout: TIMEOUT_MS, skip: lacksReleases() };

/** Three members of the last release. `deploy` restarts machines with other code, and expects each sale at this price. */
async function startShop() {
  const LIBRARY = await releasedPackage(LAST_RELEASE, 'cluster');
  const fleet = new Fleet(await installApps(), 'shop-app.js', { LIBRARY, OPTIONS });
  const { voter, leader: last } = await fleet.bootstrap();
  const others = voter.filter((machine) => machine !== last);
  await propose(last, 'book', { from: 0, count: 5000 });
  await propose(last, 'sell', null, 'first');
  let revenue = 40;
  async function deploy(machines: readonly FleetMachine[], env: Environment, price: number): Promise<void> {
    fleet.env = { OPTIONS, ...env };
    for (const machine of machines) {
      await fleet.restart([machine], 'SIGTERM');
      await fleet.settle();
      for (const seller of voter) {
        revenue += price;
        expect(await propose(seller, 'sell')).toBe(revenue);
      }
      expect(await propose(machine, 'sell', null, 'first')).toBe(40);
      // No event marks a comparison that finds nothing.
      await setTimeout(5000);
      for (const { process } of voter) expect(process.output).not.toContain('states-differ');
    }
  }
  const convertToCents = (): void => {
    revenue *= 100;
  };
  return { LIBRARY, voter, last, others, deploy, convertToCents };
}

it(
  'members of the last release and of this code migrate together, and are compared with each other',
  LONG,
  async () => {
    const { LIBRARY, voter, last, others, deploy, convertToCents } = await startShop();
    await deploy(others, { VERSION: '2' }, 40);
    convertToCents();
    await deploy([last], { VERSION: '2', LIBRARY }, 42);
    await deploy([last], { VERSION: '2' }, 42);
    await deploy(others, { VERSION: '2', LIBRARY }, 42);
    await propose(last, 'gamble', 0);
    for (const machine of voter)
      await waitUntil(
        'the difference is reported',
        async () => (await statusOf(machine)).difference?.members.length === 3,
      );
  },
);

it('a large state causes no election, and one random number in it is reported', {
  timeout: TIMEOUT_MS + LOAD_MS,
}, async () => {
  // The reference gives the timeout that a size needs.
  const options = JSON.stringify({ electionTimeoutMs: RECORDS <= 200_000 ? 1000 : RECORDS / 100 });
  const fleet = new Fleet(await installApps(), 'shop-app.js', { OPTIONS: options });
  const { voter, leader } = await fleet.bootstrap();
  const { term } = await statusOf(leader);
  for (let from = 0; from < RECORDS; from += 5000) await propose(leader, 'book', { from, count: 5000 });
  let isLoaded = true;
  let sent = 0;
  const load = voter.map(async (machine) => {
    while (isLoaded)
      await Promise.all([propose(machine, 'book', { from: sent++ % (RECORDS / 2), count: 1 }), setTimeout(20)]);
  });
  await setTimeout(LOAD_MS);
  for (const machine of voter) expect(await statusOf(machine)).toMatchObject({ term, difference: null });
  await propose(leader, 'gamble', RECORDS - 1);
  const plantedMs = performance.now();
  await waitUntil('the difference is reported', async () => (await statusOf(leader)).difference, 0.6 * RECORDS, 500);
  const reportedMs = Math.round(performance.now() - plantedMs);
  isLoaded = false;
  await Promise.all(load);
  const pauses = await Promise.all(voter.map(({ port }) => call(port, 'GET /pause')));
  console.log(`${sent} commands; longest pauses ${pauses.join(', ')} ms; reported after ${reportedMs} ms`);
});
