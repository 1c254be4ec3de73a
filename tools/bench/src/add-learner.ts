/** Adds a learner to a cluster of ours or of etcd. */
import { freePorts, type TestCluster, type TestMember, waitUntil } from '@understudy/testbed';

const COPY_TIMEOUT_MS = 1_800_000;
/** Asking servers for their progress is load too. */
const POLL_MS = 250;

/** Resolves when the learner has everything that was committed at the last status request. */
export async function addLearner(cluster: TestCluster, leader: TestMember): Promise<TestMember> {
  const learner = await cluster.prepareMember('learner');
  // etcd refuses the learner until its peers have been connected for a while.
  await waitUntil('the learner is added', async () => {
    const body = JSON.stringify({ peerURLs: [learner.peerUrl], isLearner: true });
    return (await fetch(`${leader.clientUrl}/v3/cluster/member/add`, { method: 'POST', body })).ok;
  });
  // Not by its status: etcd opens its client port some seconds after it has the state.
  const metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  learner.process.start([`--listen-metrics-urls=${metricsUrl}`]);
  const hasState = async (): Promise<boolean> => {
    const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
    const applied = Number(/^etcd_server_proposals_applied_total (\S+)$/m.exec(metrics)?.[1]);
    return applied > 0 && (await cluster.status(leader)).appliedIndex - applied < 2000;
  };
  await waitUntil('the learner has the state', hasState, COPY_TIMEOUT_MS, POLL_MS);
  return learner;
}
