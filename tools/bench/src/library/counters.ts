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

/** One command in both forms. */
export interface Command {
  readonly bytes: Uint8Array;
  readonly input: { readonly text: string };
}

interface Counter {
  isLeader(): boolean;
  propose(command: Command): Promise<unknown>;
}

export const COUNTERS = {
  proposals: onCluster,
  'proposals with ids': withIds,
  'typed commands': withTypes,
  'raft-node': (options: CounterOptions) => onRaftNode(options, newState(), ({ bytes }) => bytes),
  'raft-node with JSON': (options: CounterOptions) =>
    onRaftNode(
      options,
      newState((data) => JSON.parse(UTF8.decode(data))[1].text.length),
      ({ input }) => Buffer.from(JSON.stringify(['add', input])),
    ),
};

const UTF8 = new TextDecoder();

function newState(lengthOf = (data: Uint8Array): number => data.length): MemoryState<number> {
  let bytes = 0;
  return {
    apply: ({ data }) => (bytes += lengthOf(data)),
    serialize: () => Buffer.from(String(bytes)),
    restore: (saved) => (bytes = Number(Buffer.from(saved).toString())),
  };
}

async function onCluster(options: CounterOptions): Promise<Counter> {
  const replica = await startReplica({ ...options, state: () => newState() });
  return { isLeader: () => replica.status().isLeader, propose: ({ bytes }) => replica.propose(bytes) };
}

async function withIds(options: CounterOptions): Promise<Counter> {
  const replica = await startReplica({ ...options, state: () => newState() });
  return {
    isLeader: () => replica.status().isLeader,
    propose: ({ bytes }) => replica.propose(bytes, { id: randomUUID() }),
  };
}

async function withTypes(options: CounterOptions): Promise<Counter> {
  const state = defineState({
    initial: { bytes: 0 },
    commands: { add: (counter, { text }: Command['input']) => (counter.bytes += text.length) },
  });
  const replica = await startReplica({ ...options, state });
  return { isLeader: () => replica.status().isLeader, propose: ({ input }) => replica.propose('add', input) };
}

async function onRaftNode(
  { directory, url, peers, secret }: CounterOptions,
  state: MemoryState<number>,
  encode: (command: Command) => Uint8Array,
): Promise<Counter> {
  const id = peers.indexOf(url) + 1;
  const stateMachine = await FileStateMachine.open(state, { directory: join(directory, 'state') });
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
  return { isLeader: () => node.isLeader, propose: (command) => node.propose(encode(command)) };
}
