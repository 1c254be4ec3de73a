/** Large lists and puts by a client that is 30 ms from a cluster of one: directly, and through a forwarder at either end. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { TestCluster, type TestClusterOptions } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { type Endpoint, runShape } from '../measure.js';
import { inPairs, type PairsOptions, type Run, type Shape } from '../pairs.js';
import { relay } from '../relay.js';
import { startForwarder } from './forwarder.js';

const HOST = '127.0.0.1';
const ROUND_TRIP_MS = 30;
/** One page of a list. */
const PAGE = { keys: 500, valueBytes: 40_000 };
const LOADS: Readonly<Record<string, Shape>> = {
  'a list of 20 MB': { op: 'list', requests: 5 },
  'a put of 1 MB': { op: 'put', requests: 21, firstKey: PAGE.keys, valueBytes: 1_000_000 },
};

/** A TCP proxy that adds the round trip. Each route passes it once. */
class Hop implements Endpoint {
  targetUrl = '';
  readonly server = createServer({ noDelay: true }, (incoming) => {
    const outgoing = connect({ host: HOST, port: Number(new URL(this.targetUrl).port), noDelay: true });
    const delayMs = async (): Promise<number> => ROUND_TRIP_MS / 2;
    relay(incoming, outgoing, delayMs);
    relay(outgoing, incoming, delayMs);
  }).listen(0, HOST);

  get clientUrl(): string {
    return `http://${HOST}:${(this.server.address() as AddressInfo).port}`;
  }
}

export async function benchDistance(comparison: Comparison, options: PairsOptions): Promise<void> {
  const hop = new Hop();
  await once(hop.server, 'listening');
  const start = (cluster: TestClusterOptions) => TestCluster.prepare({ ...cluster, voters: 1 });
  try {
    await inPairs(comparison, { ...options, start }, [
      (run) => nearTheClient(run, hop),
      (run) => nearTheMember(run, hop),
    ]);
  } finally {
    hop.server.close();
  }
}

async function nearTheClient(run: Run, hop: Hop): Promise<void> {
  // A standby dials the URL that the member advertises.
  await startMember(run, hop, [`--advertise-client-urls=${hop.clientUrl}`]);
  const forwarder = await startForwarder(run.cluster, [hop]);
  await time(run, 'forwarded near the client', forwarder).finally(() => forwarder.process.stop());
}

async function nearTheMember(run: Run, hop: Hop): Promise<void> {
  await startMember(run, hop, []);
  await time(run, 'at the member', hop);
  const forwarder = await startForwarder(run.cluster);
  hop.targetUrl = forwarder.clientUrl;
  await time(run, 'forwarded near the member', hop).finally(() => forwarder.process.stop());
}

/** Starts it behind the hop, and stores the page. */
async function startMember(run: Run, hop: Hop, flags: readonly string[]): Promise<void> {
  const { clientUrl, process } = run.cluster.member('n1');
  hop.targetUrl = clientUrl;
  process.start(flags);
  await process.answers(`${clientUrl}/health`);
  await run.fill(PAGE.keys, PAGE.valueBytes);
}

/** Adds the median of each load, whose requests follow each other on one new connection. V8 compiles in the first pass. */
async function time(run: Run, route: string, endpoint: Endpoint): Promise<void> {
  for (const [load, shape] of Object.entries(LOADS)) {
    for (const pass of [', first pass', '']) {
      const name = `${load} over ${ROUND_TRIP_MS} ms, ${route}${pass}`;
      const { p50Ms, failures } = await runShape([endpoint], { ...shape, client: 'go', keys: 1, timeoutSeconds: 60 });
      run.add(name, p50Ms, 'ms');
      run.addFailures(name, failures);
    }
  }
}
