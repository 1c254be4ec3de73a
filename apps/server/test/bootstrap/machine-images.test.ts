import { cp, readdir, readFile, rm } from 'node:fs/promises';
import { join as joinPath } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { jsonCall } from '../json-call.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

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

async function contentOf({ dataDir }: Machine): Promise<Record<string, string>> {
  const read = async (name: string) => [name, await readFile(joinPath(dataDir, name), 'hex').catch(() => 'a folder')];
  return Object.fromEntries(await Promise.all((await readdir(dataDir, { recursive: true })).map(read)));
}

async function revisionAt({ clientUrl }: Machine): Promise<number> {
  const answer = await fetch(`${clientUrl}/v3/kv/range`, { method: 'POST', body: '{"key":"aw=="}' });
  return Number(((await answer.json()) as { header: { revision: string } }).header.revision);
}

const QUICK = ['--heartbeat-interval=30', '--election-timeout=300'];
const SECOND_LEADER = 'code="second-leader",severity="critical"';
const metricsOf = async ({ clientUrl }: Machine) => (await fetch(`${clientUrl}/metrics`)).text();

describe('an image of an only voter', { timeout: 60_000 }, () => {
  it('is refused unchanged beside its original, and can be made independent', async () => {
    const copy = await imageOf(first);
    const content = await contentOf(copy);
    await (await first.start()).server.joined;
    await expect(copy.start()).rejects.toThrow(/is a copy.*--force-new-cluster.*empty data directory and --join/);
    await expect(copy.start(`--join=${(await machines.add('other')).peerUrl}`)).rejects.toThrow(/is a copy/);
    expect(await contentOf(copy)).toEqual(content);
    await (await copy.start('--force-new-cluster')).server.joined;
    const raised = await revisionAt(copy);
    await put(copy, 1);
    expect([await revisionAt(first), await revisionAt(copy)]).toEqual([1, raised + 1]);
  });

  it('stands by for the original that --join names, without ever serving', async () => {
    const copy = await imageOf(first);
    await (await first.start()).server.joined;
    await copy.start('--on-removal=exit', `--join=${first.clientUrl}`);
    await copy.server.joined;
    expect(copy.server.mode).toBe('standby');
    expect(copy.log).not.toContain('serving');
    const status = async () => JSON.stringify(await jsonCall(first.clientUrl, '/understudy/v1/cluster/status', {}));
    const [, folder = ''] = /standby copy keeps data that .*? [KM]iB in ([\w-]+)/.exec(await status()) ?? [];
    expect(await readdir(copy.dataDir)).toContain(folder);
    await rm(joinPath(copy.dataDir, folder), { recursive: true });
    await expect.poll(status).not.toContain('data-set-aside');
  });

  it('keeps its writes when the old host returns with more, and both are critical until one stops', async () => {
    const moved = await imageOf(first);
    await (await moved.start(...QUICK)).server.joined;
    await put(moved, 1);
    await moved.logs(/published the new peer URL/);
    await moved.stop();
    await (await first.start(...QUICK)).server.joined;
    await put(first, 20);
    await expect(moved.start(`--join=${first.peerUrl}`)).rejects.toThrow(/is a copy/);
    await moved.start(...QUICK);
    for (const side of [moved, first]) await expect.poll(() => metricsOf(side)).toContain(SECOND_LEADER);
    expect([await revisionAt(moved), await revisionAt(first)]).toEqual([2, 21]);
    await first.stop();
    await expect.poll(() => metricsOf(moved)).not.toContain(SECOND_LEADER);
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
  it('does not forward to a cluster that its flags do not name', async () => {
    const copy = await imageOf(await join(await machines.add('original')));
    await expect(copy.start()).rejects.toThrow(/names no cluster/);
    await copy.start(`--join=${(await machines.add('other')).peerUrl}`);
    await copy.logs(/waiting/);
    expect((await fetch(`${copy.clientUrl}/health`)).status).toBe(503);
  });

  it('restarts at its own address without --join', async () => {
    const standby = await join(await machines.add('standby'));
    await standby.stop();
    await (await standby.start()).server.joined;
    await put(standby, 1);
  });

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
    for (const copy of copies) await copy.start(`--join=${first.peerUrl}`);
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
