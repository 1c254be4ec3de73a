import { Client } from '@understudy/client';
import { LadderService } from '@understudy/protocol';
import { answerAsEmpty, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { setPolicy } from '../e2e/ladder-status.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

const QUICK = ['--heartbeat-interval=50', '--election-timeout=400', `--policy=${QUICK_POLICY}`];
const FLAGS = {
  '--join': () => ['--bootstrap-expect=3', `--join=${all.map(({ peerUrl }) => peerUrl)}`],
  '--initial-cluster': () => [`--initial-cluster=${all.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`],
};

let machines: Machines;
let all: [Machine, Machine, Machine];

beforeEach(async () => {
  machines = await Machines.open();
  all = [await machines.add('n1'), await machines.add('n2'), await machines.add('n3')];
});

afterEach(() => machines.end());

async function on<T>({ clientUrl }: Machine, call: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client({ endpoints: [clientUrl] }, { timeoutMs: 60_000 });
  return call(client).finally(() => client.close());
}

const statusOf = (machine: Machine) => on(machine, (client) => client.call(LadderService.methods.clusterStatus, {}));
const reports = async (machine: Machine): Promise<boolean> =>
  (await statusOf(machine)).problems?.items.some(({ code }) => code === 'other-cluster') ?? false;

async function tryAlone(machine: Machine): Promise<void> {
  await machine.start(...QUICK);
  await on(machine, (client) => client.put(machine.name, 'kept'));
  await machine.stop();
}

/** Follows the printed advice. */
async function unite(kept: Machine, others: readonly Machine[]): Promise<void> {
  await Promise.all(others.map((machine) => machine.wipe()));
  await Promise.all(others.map((machine) => machine.start(...QUICK, `--join=${kept.peerUrl}`)));
  await on(kept, (client) => setPolicy(client, { activeSize: '3' }));
  await waitUntil('three vote', async () => (await statusOf(kept)).answeringVoters === 3);
  await waitUntil('the problem ends', async () => !(await reports(kept)));
}

describe.each(Object.entries(FLAGS))('with %s', (_, flags) => {
  it('machines that were tried alone keep their data, and say how to unite them', { tags: ['slow'] }, async () => {
    await Promise.all(all.map(tryAlone));
    await Promise.all(all.map((machine) => machine.start(...QUICK, ...flags())));
    for (const machine of all) {
      await machine.logs(/separate clusters: .*To make them one/);
      expect(await reports(machine)).toBe(true);
      expect(await on(machine, (client) => client.getAll(machine.name))).toMatchObject({ count: 1 });
    }
    await unite(all[0], all.slice(1));
  });
});

it('both sides report it if two machines have bootstrapped without the third', { tags: ['slow'] }, async () => {
  const flags = FLAGS['--initial-cluster'];
  const [tried, ...fresh] = all;
  await tryAlone(tried);
  await Promise.all(fresh.map((machine) => machine.start(...QUICK, ...flags())));
  await answerAsEmpty(tried.peerUrl, () => on(fresh[0], (client) => client.put('key', 'value')));
  await tried.start(...QUICK, ...flags());
  for (const machine of all) await waitUntil(`${machine.name} reports it`, () => reports(machine));
  await unite(fresh[0], [tried]);
});

it('the problem ends when the flags no longer name the other cluster, which never had it', async () => {
  const [one, other] = all;
  await Promise.all([tryAlone(one), other.start(...QUICK)]);
  await one.start(...QUICK, `--join=${other.clientUrl}`);
  await waitUntil('it is reported', () => reports(one));
  expect(await reports(other)).toBe(false);
  await one.stop();
  await one.start(...QUICK);
  expect(await reports(one)).toBe(false);
});

describe('a server that starts alone without flags', () => {
  const clusterIdOf = (machine: Machine) =>
    on(machine, async (client) => (await client.put('a', 'b')).header?.clusterId);

  it('has another cluster id with each new data directory', async () => {
    const ids = [];
    for (const step of ['stop', 'wipe', 'stop'] as const) {
      ids.push(await clusterIdOf(await all[0].start(...QUICK)));
      await all[0][step]();
    }
    expect(ids[1]).toBe(ids[0]);
    expect(ids[2]).not.toBe(ids[0]);
  });

  it('stops if the cluster that has grown from it calls after the loss of its disk', { tags: ['slow'] }, async () => {
    const [first, ...others] = all;
    await unite(await first.start(...QUICK), others);
    await first.wipe();
    await first.start(...QUICK);
    const refusal = { message: expect.stringContaining('another data directory') };
    expect(await first.server.ended).toMatchObject({ kind: 'failed', error: refusal });
    await expect(first.start(...QUICK)).rejects.toMatchObject(refusal);
  });

  it('goes on if a cluster calls that had another member at its address', { tags: ['slow'] }, async () => {
    const [first, second, third] = all;
    await unite(await first.start(...QUICK), [second, third]);
    await third.wipe();
    await third.start(...QUICK);
    await third.logs(/a stranger was refused/);
    await clusterIdOf(third);
  });
});
