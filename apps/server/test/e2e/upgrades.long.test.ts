/** Upgrades from the last release, built from git, and the ways back. It prints what was found after each step. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { NEWEST_CLUSTER_VERSION as NEWEST } from '@understudy/cluster/internal/tables';
import { LAST_RELEASE, lacksReleases, releasedServer, SERVER_BIN, type TestMember } from '@understudy/testbed';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ladderStatus, seen, setPolicy, voted } from './ladder-status.js';
import { filesIn, MixedCluster } from './mixed-releases.js';

const TIMEOUT_MS = 600_000;
const { version } = LAST_RELEASE;
const AT_ONCE = '--cluster-version-delay=0';

let mixed: MixedCluster;
/** The executable of the last release. */
let earlier: string;
const rows: string[] = [];

async function check(step: string): Promise<void> {
  rows.push(await mixed.check(step));
}

async function statusSays(text: RegExp): Promise<void> {
  await seen(`the status says ${text}`, async () =>
    (await ladderStatus(mixed.client)).explain.some((line) => text.test(line)),
  );
}

function isMarked({ dataDir }: TestMember): boolean {
  return existsSync(join(dataDir, 'member', 'wal', 'identity', `format-${NEWEST}`));
}

/** Starts the last release, which must refuse the directory. */
async function expectStop({ process }: TestMember): Promise<void> {
  process.useScript(earlier);
  process.start();
  expect((await process.exited()).code).toBe(1);
  expect(process.output.split('\n').at(-1)).toContain(`has format ${NEWEST}`);
}

describe.skipIf(lacksReleases())('a cluster', { timeout: TIMEOUT_MS }, () => {
  beforeAll(async () => {
    earlier = await releasedServer(LAST_RELEASE);
  }, TIMEOUT_MS);

  afterEach(async () => {
    console.log(rows.splice(0).join('\n'));
    await mixed.stop();
  });

  it('of the last release goes forward and back until its version is raised', async () => {
    mixed = await MixedCluster.start(earlier);
    const { members } = mixed.cluster;
    const [first, second, third] = members as [TestMember, TestMember, TestMember];

    await mixed.roll([first], SERVER_BIN, 'SIGTERM', [AT_ONCE]);
    await mixed.useFeatures(first);
    await statusSays(new RegExp(`has version ${version}, not yet ${NEWEST}: n[23] runs an earlier release`));
    await mixed.useFeatures(second);
    await check(`${version} → ${NEWEST}, one member`);
    await mixed.roll([first], earlier, 'SIGKILL');
    await check(`${NEWEST} → ${version}, that member, killed`);

    await mixed.roll(members, SERVER_BIN, 'SIGTERM');
    await mixed.useFeatures(third);
    await statusSays(/members can be downgraded for another/);
    await check(`${version} → ${NEWEST}, all in turn`);
    await mixed.roll([third, first, second], earlier, 'SIGTERM');
    await mixed.useFeatures(first);
    await check(`${NEWEST} → ${version}, all in turn`);

    await mixed.restartAll(SERVER_BIN, 'SIGKILL', [AT_ONCE, `--max-cluster-version=${version}`]);
    await mixed.useFeatures(second);
    await statusSays(/has --max-cluster-version=/);
    await check(`${version} → ${NEWEST}, all killed at once, version held`);
    await mixed.restartAll(earlier, 'SIGKILL');
    await check(`${NEWEST} → ${version}, all killed at once`);

    await mixed.roll(members, SERVER_BIN, 'SIGKILL', [AT_ONCE]);
    await seen('all directories are marked', async () => members.every(isMarked));
    await mixed.useFeatures(first);
    await check(`${version} → ${NEWEST}, all killed in turn, version raised`);
    await mixed.stopAll('SIGKILL');
    const before = filesIn(mixed.cluster.directory);
    await Promise.all(members.map(expectStop));
    expect(filesIn(mixed.cluster.directory)).toEqual(before);
    await mixed.restartAll(SERVER_BIN, 'SIGKILL');
    await check(`${NEWEST} → ${version}, which stops and changes no byte, → ${NEWEST}`);
  });

  it('activates standbys of both releases during an upgrade', async () => {
    mixed = await MixedCluster.start(earlier);
    const { cluster, client } = mixed;
    const join = `--join=${cluster.members.map(({ peerUrl }) => peerUrl).join(',')}`;
    const machines = [await cluster.prepareMachine('n4', [join]), await cluster.prepareMachine('n5', [join])];
    await setPolicy(client, { activeSize: '3', stabilizationTime: '1s' });
    for (const [at, { process }] of machines.entries()) {
      process.useScript(at === 0 ? earlier : SERVER_BIN);
      process.start();
    }
    await seen('both stand by', async () => (await ladderStatus(client)).standbys === 2);
    // Authentication is enabled, so a machine without the cluster's secret needs this.
    for (const { name } of machines) await client.ladder.standbyApprove(name);
    await mixed.roll(cluster.members.slice(0, 3), SERVER_BIN, 'SIGTERM');
    await setPolicy(client, { activeSize: '5' });
    await voted(client, ['n1', 'n2', 'n3', 'n4', 'n5']);
    await mixed.useFeatures(cluster.member('n1'));
    await mixed.useFeatures(cluster.member('n4'));
    await check(`${version} → ${NEWEST}, with a standby of each release activated`);
  });

  it('of the last release goes forward and back with its standbys, which are activated afterwards', async () => {
    mixed = await MixedCluster.start(earlier);
    const { cluster, client } = mixed;
    const voters = [...cluster.members];
    const join = `--join=${voters.map(({ peerUrl }) => peerUrl).join(',')}`;
    const standbys = [await cluster.prepareMachine('n4', [join]), await cluster.prepareMachine('n5', [join])];
    await setPolicy(client, { activeSize: '3', stabilizationTime: '1s' });
    for (const { process } of standbys) {
      process.useScript(earlier);
      process.start();
    }
    await seen('both stand by', async () => (await ladderStatus(client)).standbys === 2);
    for (const { name } of standbys) await client.ladder.standbyApprove(name);
    for (const script of [SERVER_BIN, earlier]) {
      await mixed.roll(voters, script, 'SIGTERM');
      for (const { process, clientUrl } of standbys) {
        await process.end('SIGTERM');
        process.useScript(script);
        process.start();
        await seen('the standby has registered again', async () => (await fetch(`${clientUrl}/readyz`)).ok);
      }
      await mixed.useFeatures(cluster.member('n2'));
    }
    await setPolicy(client, { activeSize: '5' });
    await voted(client, ['n1', 'n2', 'n3', 'n4', 'n5']);
    await check('the last release → this one → back, with two standbys');
  });
});
