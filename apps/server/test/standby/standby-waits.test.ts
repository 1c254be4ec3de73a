import { freePorts } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Machines } from '../machines.js';

let machines: Machines;

beforeEach(async () => {
  machines = await Machines.open();
});
afterEach(() => machines.end());

it('a standby that finds no cluster says so once and is not ready, until it has registered', async () => {
  const first = await machines.add('n1');
  const metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const standby = await machines.start('s', `--join=${first.clientUrl}`, `--listen-metrics-urls=${metricsUrl}`);
  let joined = false;
  void standby.server.joined.then(() => {
    joined = true;
  });
  const reason = await standby.logs(/^waiting for a cluster/);
  expect(reason).toContain(first.clientUrl);
  expect(await (await fetch(`${metricsUrl}/health`)).json()).toEqual({ health: 'false', reason });
  expect(joined).toBe(false);
  await first.start();
  await standby.server.joined;
  // It may have registered before the new leader published its client URL.
  await expect.poll(async () => (await fetch(`${metricsUrl}/readyz`)).status, { timeout: 15_000 }).toBe(200);
  expect(standby.log.filter((line) => line === reason)).toHaveLength(1);
  expect(standby.log).toContain('registered as a standby');
}, 30_000);

it('a machine with the URL of a member that runs is told to take its own', async () => {
  const first = await machines.start('n1');
  await first.server.joined;
  const twin = await machines.start('s', `--join=${first.clientUrl}`, `--initial-advertise-peer-urls=${first.peerUrl}`);
  await twin.logs(/member n1 .* runs with a peer URL of this machine/);
}, 30_000);
