/** The latency of puts while every member runs the daily pass of the scrubber, to that of a cluster without one. */
import { setTimeout as delay } from 'node:timers/promises';
import { Client, op } from '@understudy/client';
import { ObserverService } from '@understudy/protocol';
import { TestCluster, waitUntil } from '@understudy/testbed';
import { median, summarize } from './latencies.js';
import { print } from './print.js';

/** A pass over so many outlasts the measurement. */
const KEYS = 20_000;
const KEYS_A_TXN = 100;
const VALUE = Buffer.alloc(4096, 'v');
/** Short turns, so that the noise of the machine hits both sides alike. */
const TURN_MS = 1000;
const PAIRS = 40;
const START_TIMEOUT_MS = 180_000;

export async function benchScrubber(): Promise<void> {
  await withCluster('24h', (scrubbed) =>
    withCluster('0', async (plain) => {
      const turn = async () => [await puts(scrubbed), await puts(plain)] as const;
      // The turns until the pass begins warm both sides up.
      await waitUntil('a pass', () => turn().then(() => isScrubbing(scrubbed)), START_TIMEOUT_MS);
      const pairs = [];
      while (pairs.length < PAIRS) pairs.push(await turn());
      if (!(await isScrubbing(scrubbed))) throw new Error('the pass has ended before the measurement');
      const [during, without] = [p99(pairs.flatMap(([own]) => own)), p99(pairs.flatMap(([, own]) => own))];
      const ratio = median(pairs.map(([a, b]) => p99(a) / p99(b)));
      print(`p99 of puts: ${during.toFixed(2)} ms during a pass, ${without.toFixed(2)} ms without`);
      print(`median ratio of ${PAIRS} pairs: ${ratio.toFixed(2)}`);
    }),
  );
}

async function withCluster(interval: string, work: (client: Client) => Promise<void>): Promise<void> {
  const cluster = await TestCluster.start({ flags: [`--scrub-interval=${interval}`] });
  const client = new Client({ endpoints: cluster.endpoints });
  try {
    for (let first = 0; first < KEYS; first += KEYS_A_TXN) {
      await client.txn({ success: Array.from({ length: KEYS_A_TXN }, (_, n) => op.put(`key/${first + n}`, VALUE)) });
    }
    await work(client);
  } finally {
    await client.close();
    await cluster.stop();
  }
}

async function isScrubbing(client: Client): Promise<boolean> {
  const { report } = await client.call(ObserverService.methods.report, { withState: false });
  return report?.integrity?.passPercent !== undefined;
}

/** The latencies of one client that pauses a millisecond after each put. */
async function puts(client: Client): Promise<number[]> {
  const latencies: number[] = [];
  for (const endMs = performance.now() + TURN_MS; performance.now() < endMs; await delay(1)) {
    const beganMs = performance.now();
    await client.put(`other/${latencies.length}`, VALUE.subarray(0, 256));
    latencies.push(performance.now() - beganMs);
  }
  return latencies;
}

function p99(latencies: readonly number[]): number {
  return summarize(Float64Array.from(latencies)).p99Ms;
}
