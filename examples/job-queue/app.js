// One machine of the queue. This file has all of the cluster code.
import { startReplica } from '@understudy/cluster';
import { Queue } from './queue.js';
import { serve } from './serve.js';

const { DIRECTORY, CLUSTER_URL, PEERS, CLUSTER_SECRET, NAME, PORT } = process.env;
const replica = await startReplica({
  directory: DIRECTORY,
  url: CLUSTER_URL,
  peers: PEERS?.split(','),
  secret: CLUSTER_SECRET,
  name: NAME,
  state: (directory) => new Queue(directory),
  policy: { failoverAfterMs: 5000, stabilizationTimeMs: 1000 }, // Short, for a demonstration.
});
const propose = (command) => replica.propose(Buffer.from(JSON.stringify(command)));

serve(PORT, {
  'POST /jobs': ({ id, task }) => propose({ kind: 'add', id, task }),
  'POST /take': () => propose({ kind: 'take', nowMs: Date.now() }),
  'POST /finish': ({ id }) => propose({ kind: 'finish', id }),
  'GET /jobs': () => replica.read((queue) => queue.list()),
  'GET /status': () => replica.status(),
  'GET /plan': () => replica.explain(),
  'GET /members': () => replica.members.list(),
  'POST /members': ({ url }) => replica.members.addLearner(url),
  'DELETE /members': ({ url }) => replica.members.remove(url),
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => replica.stop().then(() => process.exit()));
