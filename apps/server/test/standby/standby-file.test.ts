/** A machine gives up its log or its standby file only when it has the other one. With neither, it forgets its cluster. */
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Machines, QUICK_POLICY } from '../machines.js';

let machines: Machines;
beforeEach(async () => {
  machines = await Machines.open();
});
afterEach(() => machines.end());

it('a standby keeps its file across a restart', async () => {
  const leader = await machines.start('n1', `--policy=${QUICK_POLICY} activeSize=1`);
  const machine = await machines.start('n2', `--join=${leader.clientUrl}`);
  await machine.server.joined;
  const { registration } = machine;
  await machine.stop();
  await machine.start(`--join=${leader.clientUrl}`);
  expect(machine.registration).toBe(registration);
});

it('a removed member keeps its log if the standby file cannot be written', async () => {
  const leader = await machines.start('n1', `--policy=${QUICK_POLICY} activeSize=3`);
  const { server, dataDir } = await machines.start('n2', `--join=${leader.clientUrl}`);
  await waitUntil('it is a member', () => server.mode === 'peer');
  await mkdir(join(dataDir, 'standby.json'));
  const client = new Client({ endpoints: [leader.clientUrl] }, { timeoutMs: 20_000 });
  await client.cluster.memberRemove(server.memberId).finally(() => client.close());
  await server.ended;
  expect(await readdir(join(dataDir, 'member', 'wal'))).toContain('identity');
});
