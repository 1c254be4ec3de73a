/** Three voters and a standby in containers, and the bursts of requests that they must survive. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext, type SecureContext } from 'node:tls';
import { Client } from '@understudy/client';
import { ElectionService, isReadOnlyCall, KVService, LockService, WatchService } from '@understudy/protocol';
import { type Authority, TestCluster, type TestClusterOptions, waitUntil } from '@understudy/testbed';
import { CONTAINER_MIB, Container, type Usage } from './container.js';
import { Data, inParallel, keyOf, LARGE_VALUE, SCRATCH } from './data.js';
import type { Draw, Shape } from './shapes.js';
import { type Connection, dial, type Ending, hasHalfClosed, WAYS, type Way } from './ways.js';

/** Half of the default election timeout. */
const MAX_TURN_MS = 500;
/** Then the clients leave, whatever has been answered. */
const BURST_MS = 2000;
/** The most that the clients of one burst send. */
const BURST_BYTES = 600e6;
const BURST_MESSAGES = 1e6;
/** Connections, and the calls on each. */
const CROWDS = [
  [1, 1000],
  [20, 500],
  [1000, 1],
  [1000, 10],
  [5000, 1],
] as const;
/** An idle server counts only the connections of the test and of its peers. */
const IDLE_BYTES = 1_000_000;
const PATIENCE_MS = 300_000;
const { range, rangeStream, txn } = KVService.methods;
const READS_HISTORY: ReadonlySet<object> = new Set([range, rangeStream, txn, WatchService.methods.watch]);

export interface Burst {
  readonly shape: Shape;
  readonly way: Way;
  readonly usesTls: boolean;
  /** The index of the machine. The standby is the last. */
  readonly machine: number;
  readonly connections: number;
  readonly callsEach: number;
  readonly stalls: boolean;
}

export interface Report {
  readonly endings: Readonly<Record<string, number>>;
  readonly usage: readonly Usage[];
  /** Empty if the machines have kept their promise. */
  readonly faults: readonly string[];
}

export function drawBurst(shape: Shape, pick: Draw['pick']): Burst {
  const way = pick(WAYS.filter((one) => one !== 'json' || shape.method.http.length > 0));
  const [connections, callsEach] = pick(CROWDS);
  return {
    shape,
    way,
    machine: pick([0, 1, 2, 3]),
    connections,
    callsEach,
    stalls: pick([false, false, true]),
    usesTls: pick([false, false, true]),
  };
}

export function describeBurst({ shape, way, usesTls, machine, connections, callsEach, stalls }: Burst): string {
  const clients = `${connections} x ${callsEach}${stalls ? ' stalled' : ''}`;
  return `${shape.method.path} (${shape.name}), ${clients} by ${way}${usesTls ? ' with TLS' : ''} at n${machine + 1}`;
}

export class Site {
  readonly #cluster: TestCluster;
  readonly #containers: Container[] = [];
  readonly #client: Client;
  readonly #data: Data;
  readonly #secureContext: SecureContext;

  static async start(smallKeys: number, options: TestClusterOptions = {}): Promise<Site> {
    // The test judges turns by their CPU time. An election on a busy machine would only disturb it.
    const flags = ['--election-timeout=5000', '--quota-backend-bytes=8000000000'];
    const cluster = await TestCluster.prepare({ flags, tls: true, ...options });
    const site = new Site(cluster, smallKeys);
    try {
      await site.#open();
      return site;
    } catch (error) {
      await site.stop();
      throw error;
    }
  }

  private constructor(cluster: TestCluster, smallKeys: number) {
    this.#cluster = cluster;
    const tls = { ca: readFileSync((cluster.ca as Authority).caFile, 'utf8') };
    this.#secureContext = createSecureContext(tls);
    this.#client = new Client({ endpoints: cluster.endpoints, tls }, { transport: 'grpc', timeoutMs: PATIENCE_MS });
    this.#data = new Data(this.#client, smallKeys);
  }

  async #open(): Promise<void> {
    for (const voter of this.#cluster.members) this.#containers.push(await Container.start(voter));
    await this.#cluster.leader();
    const standby = await Container.start(await this.#cluster.prepareMachine('n4'));
    this.#containers.push(standby);
    await standby.ready();
    // Loading the program is one long turn.
    for (const container of this.#containers) await container.takeUsage();
  }

  async stop(): Promise<void> {
    await this.#client.close();
    await Promise.all(this.#containers.map(({ member }) => member.process.end('SIGKILL')));
    await this.#cluster.stop();
  }

  async run(burst: Burst, pick: Draw['pick']): Promise<Report> {
    await this.#data.restore();
    const oldRevision = READS_HISTORY.has(burst.shape.method) ? await this.#data.history() : 0;
    const before = await this.#revision();
    const { endings, mostWrites } = await this.#send(burst, { pick, oldRevision });
    await this.#settle();
    const usage = await Promise.all(this.#containers.map((container) => container.takeUsage()));
    const faults = this.#containers.flatMap(({ member: { name, process } }, at) => {
      const { peakMib, turnMs } = usage[at] as Usage;
      return [
        ...(process.running ? [] : [`${name} has ended:\n${process.output.slice(-2000)}`]),
        ...(peakMib > CONTAINER_MIB ? [`${name} took ${peakMib} MiB`] : []),
        ...(turnMs > MAX_TURN_MS ? [`${name} had a turn of ${turnMs} ms`] : []),
      ];
    });
    const writes = this.#isWhole ? (await this.#revision()) - before : 0;
    if (writes > mostWrites) faults.push(`${writes} writes were applied, but only ${mostWrites} were not refused`);
    const counts = Object.entries(Object.groupBy(endings, ({ text }) => text.slice(0, 60)));
    return { endings: Object.fromEntries(counts.map(([text, all]) => [text, all?.length ?? 0])), usage, faults };
  }

  get #isWhole(): boolean {
    return this.#containers.every(({ member }) => member.process.running);
  }

  async #send(burst: Burst, draw: Draw): Promise<{ endings: Ending[]; mostWrites: number }> {
    const { shape, way, usesTls, machine, stalls } = burst;
    const { method } = shape;
    const messagesOf = shape.draw(draw);
    const first = messagesOf(0);
    const bytes = first.reduce((sum, message) => sum + method.input.sizeOf(message), 1);
    const mostCalls = Math.floor(
      Math.min(BURST_BYTES / bytes, BURST_MESSAGES / first.length, shape.mostCalls ?? Infinity),
    );
    const count = Math.min(burst.connections, mostCalls);
    const callsEach = Math.min(burst.callsEach, Math.floor(mostCalls / count));
    const { clientUrl, tlsUrl = '' } = (this.#containers[machine] as Container).member;
    const port = Number(new URL(usesTls ? tlsUrl : clientUrl).port);
    const connections: Connection[] = [];
    // A connection beyond the limit is refused.
    const open = () =>
      dial(way, port, stalls, usesTls ? this.#secureContext : undefined).then(
        (connection) => connections.push(connection),
        () => undefined,
      );
    await inParallel(Array(count).fill(null), 100, open);
    const calls = connections.flatMap((connection, at) =>
      Array.from({ length: callsEach }, (_, call) => connection.call(method, messagesOf(at * callsEach + call))),
    );
    const ownWrites = method === WatchService.methods.watch ? await this.#causeEvents() : 0;
    const leave = new AbortController();
    await Promise.race([Promise.all(calls), sleep(BURST_MS, undefined, leave).catch(() => undefined)]);
    leave.abort();
    for (const connection of connections) connection.close();
    const endings = await Promise.all(calls);
    await waitUntil('the server has closed the connections', async () => !(await hasHalfClosed(port)), PATIENCE_MS);
    const mayWrite = method.kind === 'unary' && !isReadOnlyCall(method, first[0] as object);
    const unrefused = mayWrite ? endings.filter(({ outcome }) => outcome !== 'refused').length : 0;
    // A waiter's key is deleted again.
    const waits = method === LockService.methods.lock || method === ElectionService.methods.campaign;
    return { endings, mostWrites: ownWrites + (waits ? 2 : 1) * unrefused };
  }

  /** Returns the number of writes. They may find the budget busy. */
  async #causeEvents(): Promise<number> {
    const writes = [
      ...[0, 1, 2].map((at) => this.#client.put(keyOf(SCRATCH, at), LARGE_VALUE)),
      this.#client.delete({ prefix: 'skewed/' }),
    ];
    return (await Promise.allSettled(writes)).length;
  }

  /** Waits until the machines have finished the burst's work, and have returned its memory to their budgets. */
  async #settle(): Promise<void> {
    for (const container of this.#containers) {
      const { name, process } = container.member;
      const isIdle = async (): Promise<boolean> =>
        !process.running ||
        ((await container.metric('understudy_client_memory_bytes')) < IDLE_BYTES &&
          (!this.#isWhole || (await container.reads())));
      await waitUntil(`${name} is idle`, isIdle, PATIENCE_MS);
    }
  }

  async #revision(): Promise<number> {
    return (await this.#client.range('none')).header.revision;
  }
}
