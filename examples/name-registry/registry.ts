// One machine of a replicated registry of names. Machines 1 to 3 are the first voters, and the others stand by.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Autopilot } from '@understudy/membership';
import { FileStateMachine, RaftNode } from '@understudy/raft-node';
import { PinnedTransport } from '@understudy/transport-ws';
import { WalLevel } from '@understudy/wal-level';

const { ID, PORT, MACHINES = '{}', CLUSTER_SECRET: secret, DIRECTORY: directory = `data/${ID}` } = process.env;
if (!secret) throw new Error('set CLUSTER_SECRET to the same secret on all machines');
const id = Number(ID);
const urls: Record<number, string> = JSON.parse(MACHINES);
const origin = id <= 3 ? { bootstrap: { members: [{ id: 1 }, { id: 2 }, { id: 3 }] } } : {};

// The state. The first claim of a name wins, so a client may safely repeat its request.
let owners = new Map<string, string>();
const stateMachine = await FileStateMachine.open(
  {
    apply({ data }) {
      const [name, owner]: [string, string] = JSON.parse(Buffer.from(data).toString());
      if (!owners.has(name)) owners.set(name, owner);
      return owners.get(name);
    },
    serialize: () => Buffer.from(JSON.stringify([...owners])),
    restore: (bytes) => (owners = new Map(JSON.parse(Buffer.from(bytes).toString()))),
  },
  { directory: join(directory, 'state') },
);

// The log, the connections, and the node that drives raft-core with them.
const log = await WalLevel.open({ directory: join(directory, 'log') }, { identity: { memberId: id, clusterId: 1 } });
const transport = new PinnedTransport({ log }, { file: join(directory, 'peers'), secret, ...origin });
const { hostname, port } = new URL(urls[id] ?? '');
const peers = createServer().listen(Number(port), hostname);
peers.on('upgrade', (request, socket, head) => transport.handleUpgrade(request, socket, head) || socket.destroy());
await once(peers, 'listening');
const node = await RaftNode.start({ log, transport, stateMachine }, { id, ...origin });
node.on('fatal', (error) => {
  throw error; // ends the process
});
node.setPeerAddresses(Object.entries(urls).map(([peer, url]) => ({ id: Number(peer), urls: [url] })));

// The failover: the leader replaces a voter that has been unreachable for five seconds.
const policy = { activeSize: 3, failoverAfterMs: 5000, stabilizationTimeMs: 1000 };
const autopilot = new Autopilot({ node, logger: console }, policy);
node.on('tick', () => autopilot.tick(performance.now()));

// The service. `PUT /NAME` claims a name, `GET /NAME` reads its owner, and `GET /` shows the voters.
async function answer(method = 'GET', name = '', owner = ''): Promise<unknown> {
  if (method === 'PUT') return node.propose(Buffer.from(JSON.stringify([name, owner])));
  await node.readBarrier();
  if (name !== '') return owners.get(name);
  // During a replacement, the former voters still count.
  return { leader: node.leader, voters: [...new Set([...node.confState.voters, ...node.confState.votersOutgoing])] };
}
const NO_LEADER = 'this machine stands by, or cannot reach a leader; ask another one';
createServer((request, response) => {
  text(request)
    .then((body) => answer(request.method, request.url?.slice(1), body))
    .then((value) => response.end(`${JSON.stringify(value ?? null)}\n`))
    .catch((error) => response.writeHead(503).end(`${error.code === 'no-leader' ? NO_LEADER : error.message}\n`));
}).listen(Number(PORT), '127.0.0.1');
process.once('SIGTERM', () => node.stop({ handOver: true }).finally(() => process.exit()));
