// One machine of the queue. This file has all of the cluster code.
import { startReplica } from '@understudy/cluster';
import { type Command, Queue } from './queue.js';
import { serve } from './serve.js';

const { DIRECTORY = '', CLUSTER_URL = '', PEERS = '', CLUSTER_SECRET = '', NAME = CLUSTER_URL, PORT } = process.env;
const replica = await startReplica({
  directory: DIRECTORY,
  url: CLUSTER_URL,
  peers: PEERS.split(','),
  secret: CLUSTER_SECRET,
  name: NAME,
  state: (directory) => new Queue(directory),
  version: 1, // Raise it when you change what a command does.
  policy: { failoverAfterMs: 5000, stabilizationTimeMs: 1000 }, // Short, for a demonstration.
});
// With an id, a command is retried through failovers and applied once, so one call never takes two jobs.
const propose = (command: Command) =>
  replica.propose(Buffer.from(JSON.stringify(command)), { id: crypto.randomUUID(), timeoutMs: 10_000 });

serve(Number(PORT), {
  'POST /jobs': ({ id, task }) => propose({ kind: 'add', id, task }),
  'POST /take': () => propose({ kind: 'take', nowMs: Date.now() }),
  'POST /finish': ({ id }) => propose({ kind: 'finish', id }),
  'GET /jobs': () => replica.read((queue) => queue.list()),
  'GET /status': () => replica.status(),
  'GET /ready': () => replica.ready({ forRollout: true, timeoutMs: 10_000 }),
  'GET /plan': () => replica.explain(),
  'GET /members': () => replica.members.list(),
  'POST /members': ({ url }) => replica.members.addLearner(String(url)),
  'DELETE /members': ({ url }) => replica.members.remove(String(url)),
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => replica.stop().then(() => process.exit()));
