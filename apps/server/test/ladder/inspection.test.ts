import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { Client } from '@understudy/client';
import { LadderService, ObserverService, WhatIfRequest } from '@understudy/protocol';
import { freePorts, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { setPolicy } from '../e2e/ladder-status.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

let machines: Machines;
let leader: Machine;
let client: Client;

beforeEach(async () => {
  machines = await Machines.open();
  leader = await machines.start('n1', `--policy=activeSize=1 ${QUICK_POLICY}`);
  client = new Client({ endpoints: [leader.clientUrl] });
});

afterEach(async () => {
  await client.close();
  await machines.end();
});

/** Resolves with the codes of its reasons. */
function verdictBecomes(state: string): Promise<string[]> {
  return waitUntil(`the standby is ${state}`, async () => {
    const [standby] = (await client.call(LadderService.methods.standbyList, {})).standbys;
    return (
      standby?.connected === true && standby.verdict?.state === state && standby.verdict.reasons.map(({ code }) => code)
    );
  });
}

it('an unfit standby holds a rollout and gets no vote, until it is restarted with the right flags', async () => {
  const join = `--join=${leader.peerUrl}`;
  await client.put('large', 'x'.repeat(900_000));
  const standby = await machines.start('s', join, '--quota-backend-bytes=1000000');
  expect(await verdictBecomes('unfit')).toEqual(['setting']);
  expect(await standby.server.whyNotReady()).toContain('--quota-backend-bytes');
  await setPolicy(client, { activeSize: '2' });
  const { steps } = await client.call(ObserverService.methods.whatIf, WhatIfRequest.create());
  expect(steps.map(({ type }) => type)).toEqual(['now']);
  const { problems } = await client.call(LadderService.methods.clusterStatus, {});
  expect(problems?.items.map(({ code }) => code)).toEqual(['under-size', 'unfit']);
  expect(problems?.items[0]?.remedy).toContain('Fix what keeps s from voting');
  await standby.logs(/this machine is not eligible to vote: .*Restart it with/);

  await standby.stop();
  await standby.start(join);
  await waitUntil('it votes', async () => (await client.call(LadderService.methods.clusterStatus, {})).voters === 2);
});

it('a standby with a lower quota lets a rollout go on, and takes the vote of the only voter', async () => {
  const { server } = await machines.start('s', `--join=${leader.peerUrl}`, '--quota-backend-bytes=1000000');
  await verdictBecomes('fit');
  expect(await server.whyNotReady()).toBeNull();
  const { problems } = await client.call(LadderService.methods.clusterStatus, {});
  expect(problems?.items).toMatchObject([{ code: 'limits-cluster', machine: 's' }]);
  expect(await leader.server.leave()).toEqual({ left: true });
});

it('a standby is fit, and lets a rollout go on, once it has been inspected', async () => {
  const { server } = await machines.start('s', `--join=${leader.peerUrl}`);
  expect(await verdictBecomes('fit')).toEqual([]);
  expect(await server.whyNotReady()).toBeNull();
});

it.each([
  ['nothing', async () => `http://127.0.0.1:${(await freePorts(1))[0]}`],
  ['another cluster', async () => (await machines.start('other')).peerUrl],
])('a standby is unfit if %s answers at its peer URL', async (_, url) => {
  await machines.start('s', `--join=${leader.peerUrl}`, `--initial-advertise-peer-urls=${await url()}`);
  expect(await verdictBecomes('unfit')).toEqual(['inbound-link']);
});

it('the status warns of the standby that would stop compaction, and of no other', async () => {
  await leader.stop();
  await leader.start('--auto-compaction-retention=1h');
  await machines.start('compacting', `--join=${leader.peerUrl}`, '--auto-compaction-retention=2h');
  await verdictBecomes('fit');
  await machines.start('s', `--join=${leader.peerUrl}`);
  const warnings = await waitUntil('the status warns', async () => {
    const { problems } = await client.call(LadderService.methods.clusterStatus, {});
    const found = problems?.items.filter(({ code }) => code === 'limits-cluster') ?? [];
    return found.length > 0 && found;
  });
  expect(warnings).toMatchObject([{ machine: 's', text: expect.stringContaining('--auto-compaction-retention') }]);
});

it.for([
  { maxBytes: 1400, state: 'unfit', reasons: ['inbound-link'] },
  { maxBytes: 65_536, state: 'fit', reasons: [] },
])(
  'a standby whose path carries $maxBytes bytes at once is $state',
  { tags: ['slow'] },
  async ({ maxBytes, state, reasons }) => {
    const standby = await machines.add('s');
    async function* dropLarge(chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) if (chunk.length <= maxBytes) yield chunk;
    }
    const path = createServer((socket) => {
      pipeline(socket, dropLarge, connect(Number(new URL(standby.peerUrl).port), '127.0.0.1'), socket, () => {});
    });
    await once(path.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void path.close());
    const url = `http://127.0.0.1:${(path.address() as AddressInfo).port}`;
    await standby.start(`--join=${leader.peerUrl}`, `--initial-advertise-peer-urls=${url}`);
    expect(await verdictBecomes(state)).toEqual(reasons);
  },
);
