// An installed bank from `defineState`, in rounds of faults and deploys. SOAK_SECONDS sets the time; one round always runs.
import { randomUUID } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expectSafe, seededRandom, sized, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Fleet, type FleetMachine, installApps, type Roles, statusOf, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';

const DURATION_MS = Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 0, full: 600 })) * 1000;
const OPENING_BALANCES = [1000, 1000, 1000, 1000];
const CUSTOMERS = 4;
const PAUSE_MS = 100;
const TRANSFERS_BETWEEN_EVENTS = 40;

type Order = Readonly<{ id: string; from: number; to: number; amount: number }>;
type Receipt = Readonly<{ fee: number; position: number }>;
type Books = { balances: number[]; fees: number; journal: string[] };

const random = seededRandom();
const below = (limit: number) => Math.floor(random() * limit);
const anyOf = (machines: readonly FleetMachine[]) => machines[below(machines.length)] as FleetMachine;
const sumOf = (numbers: readonly number[]) => numbers.reduce((sum, one) => sum + one, 0);

/** A customer sends an order again only if the machine that took it has ended. Any other error fails the test. */
class Customers {
  readonly transfers: (Order & Receipt)[] = [];
  readonly #errors: string[] = [];
  readonly #running: Promise<unknown>;
  #isStopped = false;

  constructor(fleet: Fleet) {
    this.#running = Promise.all(Array.from({ length: CUSTOMERS }, () => this.#run(fleet)));
    onTestFinished(() => this.stop());
  }

  async progress(): Promise<void> {
    const goal = this.transfers.length + TRANSFERS_BETWEEN_EVENTS;
    await waitUntil('more transfers are acknowledged', () => this.transfers.length >= goal);
    expectSafe('transfers have failed', this.#errors);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    expectSafe('transfers have failed', this.#errors);
  }

  async #run(fleet: Fleet): Promise<void> {
    const anyAccount = () => below(OPENING_BALANCES.length);
    while (!this.#isStopped) {
      const order = { id: randomUUID(), from: anyAccount(), to: anyAccount(), amount: 1 + below(100) };
      await waitUntil('a machine answers', () => this.#send(anyOf([...fleet.machines]), order));
      await setTimeout(PAUSE_MS);
    }
  }

  #send({ port }: FleetMachine, order: Order): Promise<unknown> {
    return call<Receipt>(port, 'POST /transfers', order).then(
      (receipt) => this.transfers.push({ ...order, ...receipt }),
      // If its connection fails, fetch throws a TypeError.
      (error) => (error instanceof TypeError || error.code === 'stopped' ? null : this.#errors.push(String(error))),
    );
  }
}

const EVENTS: Record<string, (fleet: Fleet, roles: Roles, customers: Customers) => Promise<void>> = {
  'the leader is killed': (fleet, { leader }) => fleet.restart([leader], 'SIGKILL'),
  async 'a voter is lost for good'(fleet, { voter }) {
    await fleet.addStandby();
    await fleet.lose(anyOf(voter));
  },
  // Until it is removed, it is a learner with the former version, and holds back the next.
  'the lost voter is removed': (fleet) => fleet.keepOnlyVoters(),
  async 'a new fee is deployed'(fleet, _, customers) {
    const former = Number(fleet.env['VERSION']);
    fleet.env['VERSION'] = String(former + 1);
    for (const machine of fleet.machines) {
      expect(customers.transfers.at(-1)?.fee).toBe(former);
      await fleet.restart([machine], 'SIGTERM');
      await waitUntil('the next machine may stop', () => call(machine.port, 'GET /ready'));
      await customers.progress();
    }
    await waitUntil('the new fee is charged', () => customers.transfers.at(-1)?.fee === former + 1);
  },
  'any machine is killed': (fleet) => fleet.restart([anyOf([...fleet.machines])], 'SIGKILL'),
  async 'the disk of a voter is wiped'(fleet, { voter }) {
    const machine = anyOf(voter);
    await machine.process.end('SIGKILL');
    await rm(machine.directory, { recursive: true });
    fleet.start(machine);
  },
  'all are killed': (fleet) => fleet.restart([...fleet.machines], 'SIGKILL'),
};

function booksAfter(transfers: readonly (Order & Receipt)[]): Books {
  const books: Books = { balances: [...OPENING_BALANCES], fees: 0, journal: [] };
  for (const { id, from, to, amount, fee, position } of transfers) {
    books.balances[from]! -= amount + fee;
    books.balances[to]! += amount;
    books.fees += fee;
    books.journal[position] = id;
  }
  return books;
}

it('a bank with ten lines of glue applies every transfer once, and its members stay equal', {
  timeout: DURATION_MS + TIMEOUT_MS,
}, async () => {
  const folder = await installApps();
  const glue = await readFile(join(folder, 'bank-glue.js'), 'utf8');
  expect(glue.trim().split('\n').length).toBeLessThanOrEqual(10);

  const fleet = new Fleet(folder, 'bank-app.js', { VERSION: '1' });
  const { leader } = await fleet.bootstrap();
  await call(leader.port, 'POST /policy', { failoverAfterMs: 5000, stabilizationTimeMs: 1000 });
  const transfers: Customers['transfers'] = [];
  const untilMs = performance.now() + DURATION_MS;
  do {
    const customers = new Customers(fleet);
    for (const [name, event] of Object.entries(EVENTS)) {
      console.log(name);
      await event(fleet, await fleet.settle(), customers);
      await customers.progress();
    }
    await customers.stop();
    transfers.push(...customers.transfers);
    for (const machine of (await fleet.settle()).voter) {
      const books = await waitUntil('the books are read', () => call<Books>(machine.port, 'GET /books'));
      expect(sumOf(books.balances) + books.fees).toBe(sumOf(OPENING_BALANCES));
      expect(books).toEqual(booksAfter(transfers));
      expect((await statusOf(machine)).difference).toBeNull();
    }
    console.log(`all members have each of ${transfers.length} transfers once`);
  } while (performance.now() < untilMs);
});
