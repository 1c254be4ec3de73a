/**
 * The load process in Node: puts with a fixed number in flight, until a count is reached. Its argument is a `LoadOrder`
 * as JSON, and it prints a `LoadResult`.
 */
import { keyOf, randomValue } from './keys.js';
import { summarize } from './latencies.js';
import type { LoadOrder, LoadResult } from './measure.js';
import { openWriteClient, type WriteClient } from './write-client.js';

const order = JSON.parse(process.argv[2] ?? '') as LoadOrder;
const { clients = 1, requests = 1, valueBytes = 0, firstKey = 0, keys = requests } = order;

/** A client that gets an answer sends the next put. */
function run(connections: readonly WriteClient[], count: number): Promise<LoadResult> {
  const samples = new Float64Array(count);
  const began = performance.now();
  let issued = 0;
  let finished = 0;
  let failures = 0;
  return new Promise((resolve) => {
    const issue = (connection: WriteClient): void => {
      const number = issued;
      issued += 1;
      const sent = performance.now();
      connection.put(keyOf(firstKey + (number % keys)), randomValue(valueBytes), (error) => {
        samples[number] = performance.now() - sent;
        if (error !== null) failures += 1;
        finished += 1;
        if (issued < count) issue(connection);
        else if (finished === count) {
          const seconds = (performance.now() - began) / 1000;
          resolve({ answered: count - failures, failures, seconds, ...summarize(samples) });
        }
      });
    };
    for (let i = 0; i < Math.min(clients, count); i += 1) issue(connections[i % connections.length] as WriteClient);
  });
}

const connections: WriteClient[] = [];
while (connections.length < (order.connections ?? 1)) {
  connections.push(await openWriteClient(order.client, order.endpoints));
}
// A short warm-up, so that connections exist and this code is compiled when the measurement begins.
const warmUp = await run(connections, Math.min(2000, Math.ceil(requests / 10)));
const measured = await run(connections, requests);
const result: LoadResult = { ...measured, failures: warmUp.failures + measured.failures, warmUps: warmUp.answered };
process.stdout.write(`${JSON.stringify(result)}\n`);
for (const connection of connections) await connection.close();
