/** A member of a replicated counter, on `startReplica` and on bare raft-node, with the same log and transport. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type * as ClusterPackage from '@understudy/cluster';
import { FileStateMachine, RaftNode } from '@understudy/raft-node';
import { WsTransport } from '@understudy/transport-ws';
import { WalLevel } from '@understudy/wal-level';

type MemoryState = ClusterPackage.MemoryState<number>;

/** The variable names the entry file of another build, such as that of the last release. */
const { defineState, startReplica }: typeof ClusterPackage = await import(
  process.env['TESTED_LIBRARY'] ?? '@understudy/cluster'
);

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
  'scans of 100,000 records': withScans,
  'raft-node': (options: CounterOptions) => onRaftNode(options, newState(), ({ bytes }) => bytes),
  'raft-node with JSON': (options: CounterOptions) =>
    onRaftNode(
      options,
      newState((data) => JSON.parse(UTF8.decode(data))[1].text.length),
      ({ input }) => Buffer.from(JSON.stringify(['add', input])),
    ),
  'raft-node with scans': (options: CounterOptions) => {
    const accounts = newAccounts();
    return onRaftNode(
      options,
      newState(() => totalOf(accounts)),
      ({ bytes }) => bytes,
    );
  },
};

const SCANNED_RECORDS = 100_000;

const UTF8 = new TextDecoder();

function newState(lengthOf = (data: Uint8Array): number => data.length): MemoryState {
  let bytes = 0;
  return {
    apply: ({ data }) => (bytes += lengthOf(data)),
    serialize: () => Buffer.from(String(bytes)),
    restore: (saved) => (bytes = Number(Buffer.from(saved).toString())),
  };
}

function newAccounts(): Map<number, { id: number; balance: number }> {
  return new Map(Array.from({ length: SCANNED_RECORDS }, (_, id) => [id, { id, balance: id % 100 }]));
}

function totalOf(accounts: ReturnType<typeof newAccounts>): number {
  let total = 0;
  for (const { balance } of accounts.values()) total += balance;
  return total;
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

async function withScans(options: CounterOptions): Promise<Counter> {
  const state = defineState({
    initial: { accounts: newAccounts(), total: 0 },
    commands: { audit: (bank) => (bank.total = totalOf(bank.accounts)) },
  });
  const replica = await startReplica({ ...options, state });
  return { isLeader: () => replica.status().isLeader, propose: () => replica.propose('audit') };
}

async function onRaftNode(
  { directory, url, peers, secret }: CounterOptions,
  state: MemoryState,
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
