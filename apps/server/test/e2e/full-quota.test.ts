// An app fills the quota of three processes with history, and nobody types a command.
import { Client } from '@understudy/client';
import { AlarmAction, AlarmType, MaintenanceService } from '@understudy/protocol';
import { TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Observation } from './observation.js';

const VALUE = 'v'.repeat(500_000);

async function begin(...flags: string[]) {
  const cluster = await TestCluster.start({ flags: ['--quota-backend-bytes=4MiB', ...flags] });
  const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
  const observation = new Observation({ endpoints: cluster.endpoints });
  onTestFinished(() => Promise.all([client.close(), observation.close()]).then(() => cluster.stop()));
  await observation.until('the version is raised', ({ state }) => state.clusterVersion >= 6);
  return { cluster, client, observation };
}

async function rewrite(client: Client, times = Number.POSITIVE_INFINITY): Promise<void> {
  for (let n = 0; n < times; n++) await client.put('reports/daily', VALUE);
}

it('the app writes again after the automatic compaction, though the leader is lost meanwhile', async () => {
  const { cluster, client, observation } = await begin('--auto-compaction-retention=5s');
  await expect(rewrite(client)).rejects.toThrow('space exceeded');
  const { state } = await observation.until('the alarm is shown', ({ state }) => state.alarms.length > 0);
  expect(state.alarms[0]?.advice).not.toMatch(/disarm|Nothing compacts/);
  await (await cluster.leader()).process.end('SIGKILL');

  const { events } = await observation.until('the event', ({ events }) =>
    events.some(({ type }) => type === 'clear-alarm'),
  );
  expect(events.filter(({ type }) => type === 'clear-alarm')).toMatchObject([{ kind: 'decision', outcome: 'done' }]);
  await rewrite(client, 1);
});

it("the alarm stays while one follower is full, and an operator's stays for good", async () => {
  const { cluster, client, observation } = await begin();
  const leader = await cluster.leader();
  const small = cluster.members.find((member) => member !== leader) as typeof leader;
  await small.process.end('SIGTERM');
  small.process.start(['--quota-backend-bytes=600000']);
  const viaSmall = new Client({ endpoints: [small.clientUrl] }, { timeoutMs: 30_000, findVoters: false });
  onTestFinished(() => viaSmall.close());
  await expect(rewrite(viaSmall)).rejects.toThrow('space exceeded');
  await observation.until('the follower is named', ({ state }) =>
    state.alarms.some(({ text }) => text.includes(`${small.name} uses 83% of its quota`)),
  );
  const operators = { memberId: 1, alarm: AlarmType.NOSPACE };
  await client.call(MaintenanceService.methods.alarm, { action: AlarmAction.ACTIVATE, ...operators });

  await client.compact((await client.delete('reports/daily')).header.revision);
  await waitUntil("the member's alarm is cleared", async () => (await client.maintenance.alarms()).alarms.length < 2);
  expect((await client.maintenance.alarms()).alarms).toEqual([operators]);
  await observation.until('a disarm is advised', ({ state }) =>
    /^Run "ctl alarm disarm"/.test(state.alarms[0]?.advice ?? ''),
  );
});
