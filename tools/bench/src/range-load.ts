/**
 * A load process that reads the first keys in one answer, and drops it. Prints one JSON line.
 * Arguments: PROTOCOL URL KEYS, where PROTOCOL is `gRPC` or `JSON`.
 */
import { promisify } from 'node:util';
import { RangeRequest } from '@understudy/protocol';
import { post } from './gateway.js';
import { keyOf } from './keys.js';
import { RawGrpcClient } from './raw-grpc.js';

export interface RangeLoadResult {
  readonly ms: number;
}

const [protocol = '', url = '', keys = ''] = process.argv.slice(2);
const key = Buffer.from(keyOf(0));
const rangeEnd = Buffer.from(keyOf(Number(keys)));

async function byGrpc(): Promise<void> {
  const { hostname, port } = new URL(url);
  const client = await RawGrpcClient.open(hostname, Number(port), '/etcdserverpb.KV/Range');
  await promisify(client.call.bind(client))(RangeRequest.encode(RangeRequest.create({ key, rangeEnd })));
  client.close();
}

const began = performance.now();
if (protocol === 'gRPC') await byGrpc();
else await post(url, 'kv/range', { key: key.toString('base64'), range_end: rangeEnd.toString('base64') });
const result: RangeLoadResult = { ms: performance.now() - began };
process.stdout.write(`${JSON.stringify(result)}\n`);
