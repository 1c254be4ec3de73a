/** One follower is a round trip of 300 ms away from its peers. The bystanders use all members, and renew at that one. */
import type { TestClusterOptions, TestMember } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { leaderFirst } from '../measure.js';
import { inPairs, type PairsOptions, type Run } from '../pairs.js';
import { runPrerequisite } from '../prerequisite.js';
import { measureBystanders } from './bystanders.js';
import { PeerProxies } from './peer-proxies.js';
import { startWrapped } from './wrapped-cluster.js';

const ROUND_TRIP_MS = 300;
const LEASES = 10_000;

export async function benchDistantFollower(comparison: Comparison, options: PairsOptions): Promise<void> {
  runPrerequisite('ss, of the package iproute2', 'ss', ['--version']);
  const proxies = new PeerProxies();
  const start = (cluster: TestClusterOptions) =>
    startWrapped(cluster, { proxy: (name, port) => proxies.add(name, port) });
  try {
    await inPairs(comparison, { ...options, start }, [(run) => distantFollower(run, proxies)]);
  } finally {
    proxies.close();
  }
}

async function distantFollower(run: Run, proxies: PeerProxies): Promise<void> {
  const members = await leaderFirst(run.cluster);
  const follower = members[1] as TestMember;
  await measureBystanders(run, 'distant follower', { members, leaseMember: follower, leases: LEASES }, async () => {
    proxies.distant = { name: follower.name, pid: follower.process.pid, roundTripMs: ROUND_TRIP_MS };
  });
  proxies.distant = null;
}
