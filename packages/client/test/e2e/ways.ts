// The end-to-end tests run in each way in which the client reaches a store.
import {
  lacks,
  type ServerKind,
  TestCluster,
  type TestClusterOptions,
  type TestMember,
  waitUntil,
} from '@understudy/testbed';
import { describe } from 'vitest';
import { Client, type ClientDeps, type ClientOptions } from '../../src/index.js';

export interface Way {
  readonly kind: ServerKind;
  start(options: TestClusterOptions): Promise<TestCluster>;
  connect(deps: ClientDeps, options?: ClientOptions): Client;
}

export const START_MS = 180_000;

/** `npm test` runs only the first. */
const WAYS = [
  { name: 'over WebSocket', kind: 'understudy', transport: 'websocket', tags: [] },
  { name: 'over gRPC', kind: 'understudy', transport: 'grpc', tags: ['slow'] },
  { name: 'at etcd', kind: 'etcd', transport: 'auto', tags: ['slow'] },
] as const;

export function describeWays(title: string, suite: (way: Way) => void): void {
  for (const { name, kind, transport, tags } of WAYS) {
    describe.skipIf(kind === 'etcd' && lacks('etcd'))(`${title}, ${name}`, { timeout: START_MS, tags: [...tags] }, () =>
      suite({
        kind,
        start: (options) => TestCluster.start({ ...options, kind }),
        connect: (deps, options) => new Client(deps, { ...options, transport }),
      }),
    );
  }
}

export async function addLearner(cluster: TestCluster, client: Client): Promise<TestMember> {
  const learner = await cluster.prepareMember('learner');
  // etcd refuses a change until its members have been connected for some seconds.
  await waitUntil('it is added', () => client.cluster.memberAdd({ peerUrls: [learner.peerUrl], isLearner: true }));
  learner.process.start();
  await waitUntil('it follows', async () => (await client.maintenance.status(learner.clientUrl)).leader !== 0);
  return learner;
}
