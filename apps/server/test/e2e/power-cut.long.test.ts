// Power cuts under load: real servers on a loop-mounted disk, stopped, their disk copied, and started from the copy.
// How truthful such a cut is stands in the testbed's image-disk.ts.
import { tmpdir } from 'node:os';
import { Client } from '@understudy/client';
import {
  ImageDisk,
  reportLack,
  sized,
  TestCluster,
  type TestMember,
  waitUntil,
  whyNoImages,
} from '@understudy/testbed';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { expectNothingLost, WriteLoad } from './write-load.js';

const IN_FLIGHT = 8;
const READY_MS = 60_000;
const MIB = 1024 * 1024;
const INSTALLED = 'installed a snapshot from a peer';

const SMALL_VALUES = { valueBytes: 300, writesBetweenCuts: 40, imageMiB: 192 };
/** They go to segments that began empty. From the third cut on, the log is long enough for the largest segments. */
const LARGE_VALUES = { valueBytes: 300_000, writesBetweenCuts: 100, imageMiB: 2048 };

const obstacle = await whyNoImages(tmpdir());
if (obstacle !== null) reportLack(`power cuts, which need to mount an image: ${obstacle}`);

let cluster: TestCluster | null = null;
let disk: ImageDisk | null = null;
afterEach(async () => {
  for (const member of cluster?.members ?? []) if (member.process.running) await member.process.end('SIGKILL');
  await disk?.remove();
  await cluster?.stop();
});

async function ready(): Promise<void> {
  const members = cluster?.members ?? [];
  await Promise.all(members.map(({ process, clientUrl }) => process.answers(`${clientUrl}/health`, READY_MS)));
}

/** Starts the members again, and does not wait for them. */
async function cutPower(): Promise<void> {
  const members = cluster?.members ?? [];
  for (const { process } of members) process.signal('SIGSTOP');
  await disk?.copy();
  await Promise.all(members.map(({ process }) => process.end('SIGKILL')));
  await disk?.goOnFromCopy();
  for (const { process } of members) process.start();
}

describe.skipIf(obstacle !== null)('power cuts', () => {
  it.each([
    { voters: 1, cuts: sized({ smallest: 20, full: 60 }), ...SMALL_VALUES },
    { voters: 3, cuts: sized({ smallest: 14, full: 40 }), ...SMALL_VALUES },
    { voters: 1, cuts: sized({ smallest: 4, full: 10 }), ...LARGE_VALUES },
  ])(
    'of $voters members at once, $cuts times, with values of $valueBytes bytes: no acknowledged write is lost, and nothing is taken for damage',
    async ({ voters, cuts, valueBytes, writesBetweenCuts, imageMiB }) => {
      cluster = await TestCluster.prepare({
        voters,
        flags: ['--snapshot-count=500', '--snapshot-catchup-entries=100'],
      });
      disk = await ImageDisk.make(`${cluster.directory}.image`, cluster.directory, imageMiB);
      for (const { process } of cluster.members) process.start();
      await ready();
      const acknowledged: WriteLoad['acknowledged'] = new Map();
      let firstKey = 0;
      let lastCut = 0;
      for (let cut = 1; cut <= cuts; cut += 1) {
        const client = new Client({ endpoints: cluster.endpoints }, { maxFrameBytes: 2 ** 30 });
        const load = new WriteLoad(client, IN_FLIGHT, valueBytes, firstKey);
        await load.more(writesBetweenCuts);
        await cutPower();
        await ready();
        await load.stop();
        firstKey = load.nextKey;
        // Whatever a stopped process had answered, it had answered before the copy was made; what was answered after the
        // restart is of the copy.
        for (const [key, write] of load.acknowledged) acknowledged.set(key, write);
        await expectNothingLost(client, { acknowledged }, `after cut ${cut}`);
        await client.close();
        lastCut = cut;
      }
      for (const { process } of cluster.members) expect(process.output).not.toMatch(/damaged|recovers|refetch/);
      expect(lastCut).toBe(cuts);
      expect(acknowledged.size).toBeGreaterThanOrEqual(cuts * writesBetweenCuts);
      console.log(`${cuts} power cuts of ${voters} member(s): ${acknowledged.size} acknowledged writes, none lost`);
    },
    900_000,
  );

  it('of a voter and of the learner that it is sending a snapshot: both end with the same hash', async () => {
    const flags = ['--snapshot-count=500', '--snapshot-catchup-entries=100', `--learner-bytes-per-second=${4 * MIB}`];
    cluster = await TestCluster.prepare({ voters: 1, flags });
    disk = await ImageDisk.make(`${cluster.directory}.image`, cluster.directory, 512);
    const voter = cluster.members[0] as TestMember;
    voter.process.start();
    await ready();
    const client = new Client({ endpoints: cluster.endpoints });
    onTestFinished(() => client.close());
    const load = new WriteLoad(client, IN_FLIGHT, 16 * 1024);
    await load.more(1000);
    const learner = await cluster.prepareMember('learner');
    const { member } = await client.cluster.memberAdd({ peerUrls: [learner.peerUrl], isLearner: true });
    learner.process.start();
    await waitUntil('the learner has written a part of the copy', async () => {
      const metrics = await (await fetch(`${voter.clientUrl}/metrics`)).text();
      return Number(/^etcd_network_peer_sent_bytes_total\S* (\S+)$/m.exec(metrics)?.[1]) > 7 * MIB;
    });
    await cutPower();
    expect(learner.process.output).not.toContain(INSTALLED);
    await waitUntil('the learner has installed a snapshot', () => learner.process.output.includes(INSTALLED));
    await load.stop();
    await expectNothingLost(client, load);
    await waitUntil('the learner is promoted', () => client.cluster.memberPromote(member?.id ?? 0, { retry: 'never' }));
    const { hash, hashRevision } = await client.maintenance.hashKv(voter.clientUrl);
    const ofLearner = () => client.maintenance.hashKv(learner.clientUrl);
    await expect.poll(ofLearner, { timeout: READY_MS }).toMatchObject({ hashRevision });
    expect(await ofLearner()).toMatchObject({ hash, hashRevision });
  }, 300_000);
});
