import { cp, readdir } from 'node:fs/promises';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { askCluster } from '../src/peers/discovery.js';
import { jsonCall } from './json-call.js';
import { type Machine, Machines, QUICK_POLICY } from './machines.js';

let machines: Machines;
let first: Machine;
beforeEach(async () => {
  machines = await Machines.open();
  first = await machines.start('first', `--policy=${QUICK_POLICY}`);
  await first.server.joined;
});
afterEach(() => machines.end());

/** Stops the machine, and copies its directory to one that is not started yet. */
async function imageOf(machine: Machine): Promise<Machine> {
  await machine.stop();
  const copy = await machines.add('copy');
  await cp(machine.dataDir, copy.dataDir, { recursive: true });
  return copy;
}

async function put({ clientUrl }: Machine, count: number): Promise<void> {
  for (let n = 0; n < count; n++) expect((await jsonCall(clientUrl, '/v3/kv/put', { key: 'aw==' })).status).toBe(200);
}

async function join(machine: Machine): Promise<Machine> {
  await machine.start(`--join=${first.peerUrl}`);
  await machine.server.joined;
  return machine;
}

describe('an image of an only voter', { timeout: 60_000 }, () => {
  it('stands by without ever serving, and keeps its data', async () => {
    const copy = await imageOf(first);
    await (await first.start()).server.joined;
    await copy.start('--on-removal=exit');
    expect(copy.server.mode).toBe('standby');
    expect(copy.log).not.toContain('serving');
    expect(await readdir(copy.dataDir)).toContainEqual(expect.stringMatching(/^removed-/));
  });

  it('yields when the original becomes reachable', async () => {
    const copy = await imageOf(first);
    await (await copy.start('--heartbeat-interval=30', '--election-timeout=300')).server.joined;
    await first.start();
    await copy.logs(/registered as a standby/);
    expect(await askCluster([first.peerUrl, copy.peerUrl])).toHaveLength(1);
  });

  it('with more writes than the original reports the conflict', async () => {
    const copy = await imageOf(first);
    await (await copy.start('--heartbeat-interval=30', '--election-timeout=300')).server.joined;
    await put(copy, 1);
    await first.start();
    await copy.logs(/This one is at revision 2, the other at 1/);
    expect(await (await fetch(`${copy.clientUrl}/metrics`)).text()).toContain(
      'code="second-leader",severity="critical"',
    );
  });

  it('gets no client from a standby that has seen later entries', async () => {
    const copy = await imageOf(first);
    await (await first.start()).server.joined;
    await put(first, 20);
    const standby = await machines.start('standby', '--role=standby-only', `--join=${first.peerUrl},${copy.peerUrl}`);
    await standby.server.joined;
    await first.stop();
    await copy.start();
    await standby.logs(/runs on an older copy/);
    expect((await fetch(`${standby.clientUrl}/health`)).status).toBe(503);
  });
});

describe('an image of a standby', { timeout: 60_000 }, () => {
  it('keeps the registration if the original is gone', async () => {
    const original = await join(await machines.add('original'));
    expect((await join(await imageOf(original))).registration).toBe(original.registration);
  });

  it('takes a new registration beside the original, and inherits no trust', async () => {
    const original = await join(await machines.add('original'));
    const { registration } = original;
    await enableAuthentication();
    const copy = await imageOf(original);
    await join(original);
    await join(copy);
    expect(original.registration).toBe(registration);
    expect(copy.registration).not.toBe(registration);
    await copy.logs(/does not become a member/);
    expect(original.log.join()).not.toMatch(/does not become a member|leader was closed/);
  });

  it('does not wait for an approval under the registration of another clone', async () => {
    const original = await join(await machines.add('original'));
    await enableAuthentication();
    const copies = [await imageOf(original), await imageOf(original)];
    for (const copy of copies) await copy.start();
    await waitUntil('they differ', () => new Set(copies.map(({ registration }) => registration)).size === 2);
  });
});

async function enableAuthentication(): Promise<void> {
  const steps = {
    'user/add': { name: 'root', password: 'secret' },
    'role/add': { name: 'root' },
    'user/grant': { user: 'root', role: 'root' },
    enable: {},
  };
  for (const [path, body] of Object.entries(steps)) {
    expect((await jsonCall(first.clientUrl, `/v3/auth/${path}`, body)).status).toBe(200);
  }
}
