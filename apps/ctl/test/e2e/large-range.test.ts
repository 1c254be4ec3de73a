// A range that is larger than the tool takes in one answer, at a real server.
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { Client } from '@understudy/client';
import { KVService, RangeRequest, RangeResponse } from '@understudy/protocol';
import { TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { run } from '../../src/index.js';
import { MAX_PART_BYTES } from '../../src/range-parts.js';

const VALUE_BYTES = 1_000_000;
const KEYS = Math.ceil(MAX_PART_BYTES / VALUE_BYTES) + 1;

let cluster: TestCluster;
let client: Client;
beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1 });
  client = new Client({ endpoints: cluster.endpoints }, { maxFrameBytes: 2 * MAX_PART_BYTES, timeoutMs: 60_000 });
  for (let at = 0; at < KEYS; at++) await client.put(`k/${at}`, Buffer.alloc(VALUE_BYTES, at));
}, 180_000);
afterAll(async () => {
  await client?.close();
  await cluster?.stop();
});

it.each(['http', 'ws'])(
  'over %s, it is printed as of one revision while keys change',
  async (scheme) => {
    const request = RangeRequest.create({ key: Buffer.from('k/'), rangeEnd: Buffer.from('k0') });
    const whole = RangeResponse.encode(await client.call(KVService.methods.range, request));
    const printed = createHash('sha256');
    let errors = '';
    let written: Promise<unknown> | undefined;
    const endpoint = String(cluster.endpoints[0]).replace(/^\w+/, scheme);
    const code = await run(
      ['--endpoints', endpoint, '--command-timeout=60s', 'get', '--prefix', 'k/', '-w', 'protobuf'],
      {
        stdin: Readable.from([]),
        stdout: (bytes) => void printed.update(bytes),
        drained: async () => {
          written ??= client.put(`k/late-${scheme}`, 'x');
          await written;
        },
        stderr: (bytes) => {
          errors += Buffer.from(bytes).toString();
        },
        env: {},
        interrupted: new AbortController().signal,
      },
    );
    expect({ code, errors }).toEqual({ code: 0, errors: '' });
    expect(printed.digest('hex')).toBe(createHash('sha256').update(whole).digest('hex'));
  },
  60_000,
);
