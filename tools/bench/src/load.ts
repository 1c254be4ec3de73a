/**
 * A load process: puts with a fixed number in flight, until a count is reached. Prints one JSON line.
 * Arguments: PROTOCOL ENDPOINTS IN_FLIGHT COUNT VALUE_BYTES FIRST_KEY CLIENTS KEYS, where PROTOCOL is `native` or `grpc`,
 * and KEYS is the number of distinct keys; after them, the load begins again with the first.
 */
import { keyOf, randomValue } from './keys.js';
import { type LatencySummary, summarize } from './latencies.js';
import { openWriteClient, type WriteClient } from './write-client.js';

export interface LoadResult extends LatencySummary {
  readonly puts: number;
  readonly seconds: number;
  readonly failures: number;
  /** User and system time of the load process itself during the load. */
  readonly cpuMs: number;
}

/** A client that gets an answer sends the next put. */
function run(
  clients: readonly WriteClient[],
  inFlight: number,
  count: number,
  value: Uint8Array,
  firstKey: number,
  keys: number,
): Promise<LoadResult> {
  const samples = new Float64Array(count);
  const cpuBefore = process.cpuUsage();
  const began = performance.now();
  let issued = 0;
  let finished = 0;
  let failures = 0;
  return new Promise((resolve) => {
    const issue = (client: WriteClient): void => {
      const number = issued;
      issued += 1;
      const sent = performance.now();
      client.put(keyOf(firstKey + (number % keys)), value, (error) => {
        samples[number] = performance.now() - sent;
        if (error !== null) failures += 1;
        finished += 1;
        if (issued < count) issue(client);
        else if (finished === count) {
          const cpu = process.cpuUsage(cpuBefore);
          resolve({
            puts: count,
            seconds: (performance.now() - began) / 1000,
            failures,
            cpuMs: (cpu.user + cpu.system) / 1000,
            ...summarize(samples),
          });
        }
      });
    };
    for (let i = 0; i < Math.min(inFlight, count); i += 1) issue(clients[i % clients.length] as WriteClient);
  });
}

const [
  protocol = '',
  endpoints = '',
  inFlight = '',
  count = '',
  valueBytes = '',
  firstKey = '',
  wanted = '',
  keys = '',
] = process.argv.slice(2);
const clients: WriteClient[] = [];
while (clients.length < Number(wanted)) clients.push(await openWriteClient(protocol, endpoints.split(',')));
const value = randomValue(Number(valueBytes));
// A short warm-up, so that connections exist and the code is compiled when the measurement begins.
const warmUp = Math.min(2000, Math.ceil(Number(count) / 10));
await run(clients, Number(inFlight), warmUp, value, Number(firstKey), Number(keys));
const result = await run(clients, Number(inFlight), Number(count), value, Number(firstKey), Number(keys));
process.stdout.write(`${JSON.stringify(result)}\n`);
for (const client of clients) await client.close();
