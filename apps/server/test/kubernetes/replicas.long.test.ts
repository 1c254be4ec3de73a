/** The ladder follows a number of replicas, under writes. The tests go on from each other. */
import { Client } from '@understudy/client';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { ladderStatus, namesIn, seen, setPolicy, voted } from '../e2e/ladder-status.js';
import { expectNothingLost, WriteLoad } from '../e2e/write-load.js';
import { Replicas } from './replica-set.js';

let replicas: Replicas;
let client: Client;
let load: WriteLoad;

beforeAll(async () => {
  const policy = { stabilizationTimeMs: 500, standbySyncIntervalMs: 500, failoverAfterMs: 600_000 };
  replicas = await Replicas.found(7, { policy, leaveTimeoutMs: 120_000 });
  client = new Client({ endpoints: replicas.clientUrls }, { timeoutMs: 20_000 });
  load = new WriteLoad(client, 1);
}, 60_000);

afterEach(async () => {
  await load.more(3);
  await expectNothingLost(client, { acknowledged: new Map(load.acknowledged) });
  expect(replicas.log.filter((line) => line.includes('has not left'))).toEqual([]);
}, 60_000);

afterAll(async () => {
  await client?.close();
  await replicas?.end();
}, 60_000);

const votes = (...ordinals: number[]): Promise<void> =>
  voted(
    client,
    ordinals.map((ordinal) => `db-${ordinal}`),
  );
const standbys = (count: number) =>
  seen(`${count} stand by`, async () => (await ladderStatus(client)).standbys === count);

/** The log of all machines explains a failure. */
function scenario(title: string, run: () => Promise<void>): void {
  it(title, async () => {
    const from = replicas.log.length;
    onTestFailed(() => console.error(replicas.log.slice(from).join('\n')));
    await run();
  });
}

describe('the voters of numbered replicas', { timeout: 240_000 }, () => {
  scenario('are one for two replicas, whose restarts are not held up', async () => {
    await replicas.scale(2);
    for (const ordinal of [1, 0]) {
      await replicas.ready(1);
      await replicas.stop(ordinal);
      await load.more(3);
      await replicas.start(ordinal);
      await replicas.ready(ordinal);
    }
    await votes(0);
    await expect(setPolicy(client, { activeSize: '3' })).rejects.toThrow(/follows the number of replicas/);
  });

  scenario('go from one to three and back, with volumes kept and deleted', async () => {
    for (const isDeleted of [false, true]) {
      await replicas.scale(3);
      await votes(0, 1, 2);
      await replicas.scale(1);
      expect(await namesIn(client, 'voter')).toEqual(['db-0']);
      if (isDeleted) await Promise.all([replicas.wipe(1), replicas.wipe(2)]);
    }
  });

  scenario('leave replicas 3 and 4 when five become three', async () => {
    await replicas.scale(5, [1, 2]);
    await votes(0, 3, 4);
    await replicas.scale(3);
    expect(await namesIn(client, 'voter')).toEqual(['db-0', 'db-1', 'db-2']);
  });

  scenario('replace one lost volume after another, and hold a rollout meanwhile', async () => {
    for (const ordinal of [2, 0]) {
      await replicas.stop(ordinal);
      await replicas.wipe(ordinal);
      await replicas.start(ordinal);
      await replicas.ready(ordinal);
      expect(await namesIn(client, 'voter')).toEqual(['db-0', 'db-1', 'db-2']);
    }
  });

  scenario('hold a rollout while one is down, and keep the running ones ready', async () => {
    await replicas.ready(0);
    await replicas.stop(1);
    await seen('db-1 is missed', async () => (await ladderStatus(client)).answeringVoters === 2);
    await replicas.stop(2);
    const restarted = await replicas.start(2);
    await seen('db-2 holds', async () => /db-1 .* is down/.test((await restarted.whyNotReady()) ?? ''));
    const probe = (query: string) => fetch(`${replicas.clientUrls[2]}/readyz${query}`);
    expect(await (await probe('')).text()).toMatch(/\[-\]rollout failed: no voter may stop yet/);
    expect((await probe('?exclude=rollout')).status).toBe(200);
    await replicas.ready(0);
    await replicas.start(1);
    await replicas.ready(2);
  });

  scenario('stay as they are while the number is unknown, and go from seven to one in one step', async () => {
    await replicas.scale(7);
    await standbys(4);
    replicas.wanted = null;
    await replicas.stop(2);
    await replicas.start(2);
    await replicas.ready(2);
    expect(await namesIn(client, 'voter')).toEqual(['db-0', 'db-1', 'db-2']);
    await replicas.scale(1);
    expect(await namesIn(client, 'voter')).toEqual(['db-0']);
    await standbys(0);
  });

  scenario('move to low ordinals by themselves', async () => {
    await replicas.scale(5, [1, 2]);
    await votes(0, 3, 4);
    await replicas.scale(5);
    await votes(0, 1, 2);
    await standbys(2);
  });
});
