/**
 * A load process that stores keys as fast as it can, many in one transaction. Prints one JSON line when all are there.
 * Arguments: ENDPOINTS FIRST_KEY END_KEY VALUE_BYTES, where END_KEY is not stored any more.
 */
import { Client, op } from '@understudy/client';
import { keyOf, randomValue } from './keys.js';

export interface FillResult {
  readonly keys: number;
}

const KEYS_A_TXN = 100;
const IN_FLIGHT = 16;

const [endpoints = '', first = '', end = '', valueBytes = ''] = process.argv.slice(2);
const client = new Client({ endpoints: endpoints.split(',') });
let next = Number(first);

async function fill(): Promise<void> {
  while (next < Number(end)) {
    const from = next;
    next = Math.min(from + KEYS_A_TXN, Number(end));
    const success = Array.from({ length: next - from }, (_, index) =>
      op.put(keyOf(from + index), randomValue(Number(valueBytes))),
    );
    await client.txn({ success });
  }
}

await Promise.all(Array.from({ length: IN_FLIGHT }, fill));
const result: FillResult = { keys: Number(end) - Number(first) };
process.stdout.write(`${JSON.stringify(result)}\n`);
await client.close();
