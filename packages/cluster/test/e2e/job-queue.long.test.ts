import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { seededRandom, sized, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import type { ReplicaStatus } from '../../src/index.js';
import { Fleet, type FleetMachine, installApps, type Roles, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';
import { verify, Writer } from './queue-writer.js';

const DURATION_MS = Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 0, full: 600 })) * 1000;
const JOBS_FOR_COMPACTION = 300;
const WRONG_SECRET = { CLUSTER_SECRET: 'another secret of the tests' };

const random = seededRandom();
const anyOf = (machines: readonly FleetMachine[]) => machines[Math.floor(random() * machines.length)] as FleetMachine;

const EVENTS: Record<string, (fleet: Fleet, roles: Roles) => Promise<void>> = {
  'only three voters are kept': (fleet) => fleet.keepOnlyVoters(),
  async 'a voter is lost for good, and the standby replaces it from a snapshot'(fleet, roles) {
    const standby = await fleet.addStandby();
    await fleet.lose(anyOf(roles.voter));
    await fleet.settle(({ voter }) => voter.includes(standby));
    expect(standby.process.output).toContain('snapshot installed');
  },
  async 'the disk of a voter is wiped'(fleet, { voter }) {
    const machine = anyOf(voter);
    await machine.process.end('SIGKILL');
    await rm(machine.directory, { recursive: true });
    fleet.start(machine);
  },
  async 'a learner is added by hand'(fleet) {
    const machine = await fleet.addStandby();
    await call(machine.port, 'POST /members', { url: machine.url });
    await fleet.settle(({ learner }) => learner.includes(machine));
  },
  async 'a voter has a wrong secret'(fleet, { voter }) {
    const machine = anyOf(voter);
    await machine.process.stop();
    fleet.start(machine, WRONG_SECRET);
    await waitUntil('its status names the secret', async () =>
      /secret/.test((await call<ReplicaStatus>(machine.port, 'GET /status')).waitsFor ?? ''),
    );
    await expect(call(machine.port, 'POST /take')).rejects.toMatchObject({ outcome: 'not-applied' });
    await fleet.restart([machine], 'SIGTERM');
  },
  async 'a new machine has a wrong secret, and then the right one'(fleet) {
    const machine = await fleet.add();
    fleet.start(machine, WRONG_SECRET);
    await waitUntil('it exits', () => !machine.process.running);
    expect(await machine.process.exited()).toMatchObject({ code: 1 });
    expect(machine.process.output).toContain('wrong-secret');
    fleet.start(machine);
  },
  'the leader is killed': (fleet, { leader }) => fleet.restart([leader], 'SIGKILL'),
  'any machine is killed': (fleet) => fleet.restart([anyOf([...fleet.machines])], 'SIGKILL'),
  'all are restarted': (fleet) => fleet.restart([...fleet.machines], 'SIGTERM'),
  'all are killed': (fleet) => fleet.restart([...fleet.machines], 'SIGKILL'),
};

it('the job queue loses no acknowledged job, and its replicas stay equal', {
  timeout: DURATION_MS + TIMEOUT_MS,
}, async () => {
  const folder = await installApps();
  const installed = await readdir(join(folder, 'node_modules/@understudy'));
  for (const name of ['mvcc', 'server']) expect(installed).not.toContain(name);

  const fleet = new Fleet(folder, 'app.js');
  await fleet.bootstrap();
  const writers: Writer[] = [];
  const untilMs = performance.now() + DURATION_MS;
  do {
    const writer = new Writer(fleet);
    writers.push(writer);
    if (writers.length === 1) await writer.progress(JOBS_FOR_COMPACTION);
    for (const [name, event] of Object.entries(EVENTS)) {
      console.log(`round ${writers.length}: ${name}`);
      await event(fleet, await fleet.settle());
      await writer.progress();
    }
    await writer.stop();
    await verify(fleet, writers);
  } while (performance.now() < untilMs);
});
