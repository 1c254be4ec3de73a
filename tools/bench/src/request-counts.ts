/** What three voters do for one request that is not batched, for one watch event, and in one idle second. */
import { TestCluster, type TestMember } from '@understudy/testbed';
import { type Counts, countDuring, startWithCounters } from './counters.js';
import { type LoadResult, type LoadShape, leaderFirst, loadCommand, runShape } from './measure.js';
import { print, row } from './print.js';
import { QUIET } from './server-flags.js';
import { SMALL_BYTES } from './shapes.js';

const SECONDS = 10;
/** Each request is answered before the next is sent. */
const PER_SECOND = 100;
const REQUESTS = SECONDS * PER_SECOND;
const WARM_UP_REQUESTS = 5000;
/** Each has its own connection. The cost of a single one is within the noise of the put. */
const WATCHERS = 10;
const COLUMNS = ['systemCalls', 'wakeUps', 'handoffs', 'timers', 'peerMessages'] as const;

export async function benchRequestCounts(): Promise<void> {
  print(row(['', '', 'syscalls', 'wake-ups', 'handoffs', 'timers', 'messages']));
  for (const tls of [false, true]) {
    // A pass of the scrubber would fall into some rows and not into others.
    const cluster = await TestCluster.prepare({ tls, flags: [...QUIET, '--scrub-interval=0'] });
    try {
      await startWithCounters(cluster);
      for (const [name, counts] of Object.entries(await countRequests(cluster))) {
        print(row([name, tls ? 'TLS' : 'no TLS', ...counts.map((count) => count.toFixed(1))]));
      }
    } finally {
      await cluster.stop();
    }
  }
}

async function countRequests(cluster: TestCluster): Promise<Record<string, number[]>> {
  const [leader, ...followers] = await leaderFirst(cluster);
  const watchedPuts = await countLoad(cluster, [leader], { op: 'put', watchers: WATCHERS });
  const puts = await countLoad(cluster, [leader], { op: 'put' });
  const leaderGets = await countLoad(cluster, [leader], { op: 'get' });
  const followerGets = await countLoad(cluster, followers, { op: 'get' });
  const { counts: idle } = await countDuring(cluster, ['sleep', String(SECONDS)]);

  const perRequest = (load: Counts, column: keyof Counts): number =>
    (load[column] - (idle[column] / idle.seconds) * load.seconds) / REQUESTS;
  return {
    put: COLUMNS.map((column) => perRequest(puts, column)),
    'leader get': COLUMNS.map((column) => perRequest(leaderGets, column)),
    'follower get': COLUMNS.map((column) => perRequest(followerGets, column)),
    'watch event': COLUMNS.map((column) => (perRequest(watchedPuts, column) - perRequest(puts, column)) / WATCHERS),
    'idle second': COLUMNS.map((column) => idle[column] / idle.seconds),
  };
}

/** One client sends the requests to the first of `members`, after a warm-up. */
async function countLoad(
  cluster: TestCluster,
  members: readonly TestMember[],
  load: Pick<LoadShape, 'op' | 'watchers'>,
): Promise<Counts> {
  const shape = { ...load, client: 'go', keys: 1, valueBytes: SMALL_BYTES, caFile: cluster.ca?.caFile } as const;
  await runShape(members, { ...shape, requests: WARM_UP_REQUESTS });
  const command = loadCommand(members, { ...shape, seconds: SECONDS, perSecond: PER_SECOND });
  const { counts, output } = await countDuring(cluster, command);
  const { failures } = JSON.parse(output) as LoadResult;
  if (failures > 0) throw new Error(`${failures} requests failed or had no event`);
  return counts;
}
