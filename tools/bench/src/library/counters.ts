/** A member of a replicated counter, on `startReplica` and on bare raft-node, with the same log and transport. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { defineState, type MemoryState, startReplica } from '@understudy/cluster';
import { FileStateMachine, RaftNode } from '@understudy/raft-node';
import { WsTransport } from '@understudy/transport-ws';
import { WalLevel } from '@understudy/wal-level';

export interface CounterOptions {
  readonly directory: string;
  readonly url: string;
  readonly peers: readonly string[];
  readonly secret: string;
}

interface Counter {
  isLeader(): boolean;
  propose(command: Uint8Array): Promise<unknown>;
}

export const COUNTERS = {
  proposals: onCluster,
  'proposals with ids': withIds,
  'typed commands': withTypes,
  'raft-node': onRaftNode,
};

function newState(): MemoryState<number> {
  let bytes = 0;
  return {
    apply: ({ data }) => (bytes += data.length),
    serialize: () => Buffer.from(String(bytes)),
    restore: (saved) => (bytes = Number(Buffer.from(saved).toString())),
  };
}

async function onCluster(options: CounterOptions): Promise<Counter> {
  const replica = await startReplica({ ...options, state: newState });
  return { isLeader: () => replica.status().isLeader, propose: (command) => replica.propose(command) };
}

async function withIds(options: CounterOptions): Promise<Counter> {
  const replica = await startReplica({ ...options, state: newState });
  return {
    isLeader: () => replica.status().isLeader,
    propose: (command) => replica.propose(command, { id: randomUUID() }),
  };
}

async function withTypes(options: CounterOptions): Promise<Counter> {
  const state = defineState({
    initial: { bytes: 0 },
    commands: { add: (counter, data: Uint8Array) => (counter.bytes += data.length) },
  });
  const replica = await startReplica({ ...options, state });
  return { isLeader: () => replica.status().isLeader, propose: (command) => replica.propose('add', command) };
}

async function onRaftNode({ directory, url, peers, secret }: CounterOptions): Promise<Counter> {
  const id = peers.indexOf(url) + 1;
  const stateMachine = await FileStateMachine.open(newState(), { directory: join(directory, 'state') });
  const log = await WalLevel.open(
    { directory: join(directory, 'log') },
    { identity: { memberId: id, clusterId: 1 }, engine: 'segments' },
  );
  const transport = new WsTransport({ identity: log.identity, admit: () => ({ ok: true }) }, { secret });
  const server = createServer();
  server.on('upgrade', (request, socket, head) => transport.handleUpgrade(request, socket, head) || socket.destroy());
  const { hostname, port } = new URL(url);
  await once(server.listen(Number(port), hostname), 'listening');
  const members = peers.map((peer, at) => ({ id: at + 1, urls: [peer] }));
  const node = await RaftNode.start({ log, transport, stateMachine }, { id, bootstrap: { members } });
  node.setPeerAddresses(members);
  return { isLeader: () => node.isLeader, propose: (command) => node.propose(command) };
}
