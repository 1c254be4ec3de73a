/** A whole failover with TLS and default timers, from the kill of a voter until a standby votes, beside its forecast. */
import { Client } from '@understudy/client';
import { type MemberStatus, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { fillKeys } from './load-process.js';
import { leaderFirst } from './measure.js';
import { PacedLoad } from './paced-process.js';
import { print } from './print.js';
import { processUsage } from './process-usage.js';
import { QUIET } from './server-flags.js';
import { shown } from './table.js';

const PUTS_A_SECOND = 100;
const TIMEOUT_MS = 1_800_000;
const POLL_MS = 250;

export async function benchReplacement(sizesMb: readonly number[], valueBytes: number): Promise<void> {
  print('| data | until the standby votes | forecast | of that, the copy | its memory | p99 of puts | failed puts |');
  print('|---|---|---|---|---|---|---|');
  for (const megabytes of sizesMb) {
    const cluster = await TestCluster.start({ flags: QUIET, tls: true });
    try {
      await fillKeys(cluster, { to: Math.round((megabytes * 1e6) / valueBytes), valueBytes });
      print(`| ${[shown(megabytes, 'MB'), ...(await replaceFollower(cluster))].join(' | ')} |`);
    } finally {
      await cluster.stop();
    }
  }
}

async function replaceFollower(cluster: TestCluster): Promise<string[]> {
  const [leader, follower] = (await leaderFirst(cluster)) as [TestMember, TestMember];
  const standby = await cluster.prepareMachine('spare', [`--join=${leader.peerUrl}`]);
  standby.process.start();
  await using client = new Client({ endpoints: [leader.clientUrl] });
  const { afterMs } = await waitUntil('the forecast has a replacement', async () => {
    const { steps } = await client.ladder.whatIf({ fail: [follower.name] });
    return steps.slice(2).find(({ failureTolerance }) => failureTolerance === 1) ?? null;
  });
  const load = new PacedLoad('native', leader, cluster, PUTS_A_SECOND);
  await load.mark();
  await follower.process.end('SIGKILL');
  const killedMs = performance.now();
  let mostBytes = 0;
  const secondsUntil = async (what: string, holds: (status: MemberStatus) => boolean): Promise<number> => {
    const probe = async (): Promise<boolean> => {
      mostBytes = Math.max(mostBytes, processUsage(standby.process.pid).rssBytes);
      const status = await cluster.status(standby);
      return !status.isRedirected && holds(status);
    };
    await waitUntil(`the standby ${what}`, probe, TIMEOUT_MS, POLL_MS);
    return (performance.now() - killedMs) / 1000;
  };
  const { revision } = await cluster.status(leader);
  const added = await secondsUntil('is a member', () => true);
  const copied = await secondsUntil('has the data', (status) => status.revision >= revision);
  const votes = await secondsUntil('votes', ({ isLearner }) => !isLearner);
  const { p99Ms, failures } = await load.mark();
  await load.end();
  const times = [votes, afterMs / 1000, copied - added].map((seconds) => shown(seconds, 's'));
  return [...times, shown(mostBytes / 1e6, 'MB'), shown(p99Ms, 'ms'), String(failures)];
}
