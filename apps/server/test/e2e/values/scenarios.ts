/**
 * The server passes values by reference, and reuses buffers. These scenarios keep answers and peer messages waiting while
 * later values take the same path, so that a buffer which is reused too early shows as a wrong byte.
 */
import type { ClientHttp2Session } from 'node:http2';
import type { TestMember } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { Port } from '../../ways/port.js';
import { PROTOCOLS } from '../../ways/protocols.js';
import { KEYS, ROUTES, type ValueCluster } from './value-cluster.js';
import { ValueReader } from './value-reader.js';
import { allSizes, cachedSizes, type Sizes } from './value-sizes.js';
import { Valve } from './valve.js';

const WIDE_WINDOW_BYTES = 2 ** 30;
/** A list of so many keys is read whole before it is sent. A list of all keys is read while it is sent. */
const SHORT_LIST_KEYS = 40;
const KEYS_TO_GET = KEYS.filter((_, index) => index % 30 === 0);
/** By then, a watch has more events than the kernel's buffers can take. */
const MAX_PASSES = 20;

/** With these windows, gRPC answers wait in the server's socket instead of in their streams. */
class WidePort extends Port {
  override http2(): ClientHttp2Session {
    const session = super.http2({ initialWindowSize: WIDE_WINDOW_BYTES });
    return session.on('connect', () => session.setLocalWindowSize(WIDE_WINDOW_BYTES));
  }
}

const CLIENTS = [
  ...PROTOCOLS.map((protocol) => ({ name: protocol, protocol, PortClass: Port })),
  { name: 'gRPC with wide windows', protocol: 'gRPC', PortClass: WidePort },
] as const;

const inTurn = <T>(items: readonly T[], turn: number): T => items[turn % items.length] as T;

export interface Scenario {
  readonly title: string;
  /** Each turn pairs routes and protocols differently, and three successive turns have all pairs. */
  run(cluster: ValueCluster, turn: number): Promise<void>;
}

/** Must come first, since the cache grows once values are read from files. */
export const overwrittenCache: Scenario = {
  title: 'slow readers get the right bytes while the cache is overwritten',
  run: (cluster, turn) => readSlowly(cluster, cachedSizes, turn),
};

export const slowReaders: Scenario = {
  title: 'slow readers get the right bytes of every size',
  run: (cluster, turn) => readSlowly(cluster, allSizes, turn),
};

export const pausedFollower: Scenario = {
  title: 'a follower that did not read its messages gets the right bytes',
  async run(cluster, turn) {
    const { victim } = cluster.machines;
    await cluster.compact(cluster.history.revision);
    victim.process.signal('SIGSTOP');
    await cluster.writeAll(allSizes);
    await cluster.writeAll(allSizes);
    victim.process.signal('SIGCONT');
    await readEverything(cluster, victim, turn);
  },
};

export const killedFollower: Scenario = {
  title: 'a follower that is killed under load gets the right bytes from the logs',
  async run(cluster, turn) {
    const { victim } = cluster.machines;
    await cluster.compact(cluster.history.revision);
    await cluster.writeAll(allSizes, (key) => key === KEYS[KEYS.length / 2] && victim.process.signal('SIGKILL'));
    await victim.process.exited();
    victim.process.start();
    await readEverything(cluster, victim, turn);
  },
};

export const absentFollower: Scenario = {
  title: 'a follower that was down for long gets the right bytes from a snapshot',
  async run(cluster, turn) {
    const { victim } = cluster.machines;
    do {
      await victim.process.end('SIGKILL');
      await cluster.writeAll(allSizes);
      await cluster.writeAll(allSizes);
      await cluster.compact(cluster.history.revision);
      victim.process.start();
      await cluster.writeAll(allSizes);
      await readEverything(cluster, victim, turn);
    } while ((await cluster.metric('etcd_network_snapshot_receive_success', [victim])) === 0);
  },
};

/** Must come last, since the roles change. */
export const killedCluster: Scenario = {
  title: 'all voters have the right bytes after they were killed at once',
  async run(cluster) {
    await cluster.compact(cluster.history.revision);
    await cluster.writeAll(allSizes);
    await Promise.all(cluster.voters.map(({ process }) => process.end('SIGKILL')));
    for (const { process } of cluster.voters) process.start(['--election-timeout=2000']);
    for (const [turn, voter] of cluster.voters.entries()) await readEverything(cluster, voter, turn);
  },
};

async function readSlowly(cluster: ValueCluster, sizes: Sizes, turn: number): Promise<void> {
  const blockedWatches = () => cluster.metric('etcd_debugging_mvcc_slow_watcher_total', cluster.voters);
  await cluster.writeAll(sizes);
  await cluster.defragment();
  const { revision } = cluster.history;
  const valves = CLIENTS.map(() => new Valve());
  const slow = await Promise.all(valves.map((valve, index) => openReader(cluster, index, index + turn, valve)));
  const fast = await Promise.all(ROUTES.map((_, index) => openReader(cluster, index, index + turn + 1)));
  await Promise.all([...slow, ...fast].map((reader) => reader.watch(revision)));
  for (const reader of slow) {
    reader.list();
    reader.list(SHORT_LIST_KEYS);
    for (const key of KEYS_TO_GET) reader.get(key);
  }
  const writeAndGet = (readers: readonly ValueReader[]) =>
    cluster.writeAll(sizes, (key) => {
      if (KEYS_TO_GET.includes(key)) for (const reader of readers) reader.get(key);
    });

  await Promise.all([writeAndGet([...slow, ...fast]), cluster.compact(revision).then(() => cluster.defragment())]);
  for (const reader of fast) await reader.verify();
  for (let pass = 0; pass === 0 || (await blockedWatches()) < slow.length; pass++) {
    expect(pass, 'passes until the servers wait for each slow reader').toBeLessThan(MAX_PASSES);
    await writeAndGet(slow);
    await cluster.defragment();
  }

  for (const valve of valves) valve.open();
  await cluster.writeAll(sizes);
  for (const reader of slow) await reader.verify();
}

async function openReader(cluster: ValueCluster, clientTurn: number, routeTurn: number, valve?: Valve) {
  const { name, protocol, PortClass } = inTurn(CLIENTS, clientTurn);
  const route = inTurn(ROUTES, routeTurn);
  const { url, tls } = cluster.portOf(cluster.machines[route]);
  onTestFinished(() => valve?.end());
  const api = await cluster.connect(new PortClass((await valve?.listen(url)) ?? url, tls), protocol);
  return new ValueReader(`a ${valve ? 'slow' : 'fast'} reader over ${name} at the ${route}`, api, cluster.history);
}

/** Reads every version that is not compacted. */
async function readEverything(cluster: ValueCluster, member: TestMember, turn: number): Promise<void> {
  const { history } = cluster;
  const api = await cluster.connect(cluster.portOf(member), inTurn(PROTOCOLS, turn));
  const reader = new ValueReader(`${member.name} over ${api.protocol}`, api, history);
  await reader.watch(history.compacted);
  reader.list(KEYS.length, history.compacted);
  reader.list();
  for (const key of KEYS_TO_GET) reader.get(key);
  await reader.verify();
}
