/** Adds a learner to a cluster of ours or of etcd, and removes it. */
import { rm } from 'node:fs/promises';
import { freePorts, type TestCluster, type TestMember, waitUntil } from '@understudy/testbed';

const COPY_TIMEOUT_MS = 1_800_000;
const POLL_MS = 20;
/** The line that the learner logs when it has applied the snapshot. */
const APPLIED_LINE = { etcd: '"applied snapshot"', understudy: 'installed a snapshot from a peer' } as const;
/** A learner that is no more entries behind the leader has caught up. */
const MAX_LAG = 100;

export interface Learner {
  readonly member: TestMember;
  readonly id: string;
}

/** Makes a learner known to the cluster, and does not start it. */
export async function addLearner(cluster: TestCluster, leader: TestMember): Promise<Learner> {
  const member = await cluster.prepareMember('learner');
  const added = await changeMembers(leader, 'add', { peerURLs: [member.peerUrl], isLearner: true });
  return { member, id: (added as { member: { ID: string } }).member.ID };
}

/**
 * Resolves when the learner has applied the snapshot. Ours must also have caught up with the leader. That is not asked of
 * etcd, whose learner often waits several seconds more before it serves.
 */
export async function startLearner(cluster: TestCluster, leader: TestMember, { member }: Learner): Promise<void> {
  const metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  member.process.start(['--log-level=info', `--listen-metrics-urls=${metricsUrl}`]);
  const hasApplied = (): boolean => member.process.output.includes(APPLIED_LINE[cluster.kind]);
  await waitUntil('the learner has applied a snapshot', hasApplied, COPY_TIMEOUT_MS, POLL_MS);
  if (cluster.kind === 'etcd') return;
  const hasCaughtUp = async (): Promise<boolean> => {
    const { appliedIndex } = await cluster.status(leader);
    const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
    return appliedIndex - Number(/^etcd_server_proposals_applied_total (\S+)$/m.exec(metrics)?.[1]) <= MAX_LAG;
  };
  await waitUntil('the learner has caught up', hasCaughtUp, COPY_TIMEOUT_MS, POLL_MS);
}

export async function removeLearner(cluster: TestCluster, leader: TestMember, { member, id }: Learner): Promise<void> {
  await member.process.end('SIGKILL');
  cluster.members.splice(cluster.members.indexOf(member), 1);
  await changeMembers(leader, 'remove', { ID: id });
  await rm(member.dataDir, { recursive: true });
}

/** etcd refuses a change until its peers have been connected for a while. */
function changeMembers(leader: TestMember, change: 'add' | 'remove', request: object): Promise<unknown> {
  return waitUntil(`the cluster accepts the ${change} of a learner`, async () => {
    const body = JSON.stringify(request);
    const response = await fetch(`${leader.clientUrl}/v3/cluster/member/${change}`, { method: 'POST', body });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  });
}
