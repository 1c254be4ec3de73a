/**
 * A load process that stores keys as fast as it can, many in one transaction. Prints one JSON line when all are there.
 * Arguments: ENDPOINTS FIRST_KEY END_KEY VALUE_BYTES STEP, where END_KEY is not stored any more, and
 * STEP is 1 for every key.
 */
import { Client, op } from '@understudy/client';
import { keyOf, randomValue } from './keys.js';

const KEYS_A_TXN = 100;
const IN_FLIGHT = 16;

const [endpoints = '', first = '', end = '', valueBytes = '', step = '1'] = process.argv.slice(2);
const client = new Client({ endpoints: endpoints.split(',') });
let next = Number(first);

async function fill(): Promise<void> {
  while (next < Number(end)) {
    const from = next;
    next = Math.min(from + KEYS_A_TXN * Number(step), Number(end));
    const success = Array.from({ length: Math.ceil((next - from) / Number(step)) }, (_, index) =>
      op.put(keyOf(from + index * Number(step)), randomValue(Number(valueBytes))),
    );
    await client.txn({ success });
  }
}

await Promise.all(Array.from({ length: IN_FLIGHT }, fill));
process.stdout.write('{}\n');
await client.close();
