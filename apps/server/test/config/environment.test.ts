/** A server on a disk and a network that are passed in touches no others: the simulator depends on it. */
import { existsSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { listenOnSystem } from '@understudy/rpc-server';
import { MemoryDisk, MemoryFiles } from '@understudy/store/testing';
import { waitUntil } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import type { Environment } from '../../src/environment.js';
import { startServer } from '../../src/start-server.js';
import { createLogger } from '../../src/telemetry/logger.js';
import { base64, jsonCall } from '../json-call.js';

test('a server keeps its data on the disk that it is given, and listens by the network that it is given', async () => {
  const dataDir = '/no/such/folder/data';
  const flags = [`--data-dir=${dataDir}`, '--ballast-bytes=0'];
  const parsed = parseCommandLine(flags, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
  const config = resolveConfig(parsed.flags, false);
  const files = new MemoryFiles();
  const values: unknown[] = [];
  for (const key of ['first', 'second']) {
    const urls = new Map<number, string>();
    const listen: Environment['network']['listen'] = async (server, { host, port }) => {
      await listenOnSystem(server, { host, port: 0 });
      const bound = (server.address() as AddressInfo).port;
      urls.set(port, `http://${host.includes(':') ? `[${host}]` : host}:${bound}`);
    };
    const environment = { disk: new MemoryDisk({ files }), network: { listen, connect: undefined } };
    const server = await startServer({ logger: createLogger('given', 'silent', 'json'), environment }, config);
    expect([...urls.keys()].sort()).toEqual([2379, 2380]);
    const url = urls.get(2379) as string;
    await waitUntil('the server is ready', async () => (await fetch(`${url}/readyz`)).ok);
    await jsonCall(url, '/v3/kv/put', { key: base64(key) });
    const { body } = await jsonCall(url, '/v3/kv/range', { key: base64('first'), range_end: base64('z') });
    values.push(body['count']);
    await server.stop();
  }
  expect(values).toEqual(['1', '2']);
  expect(existsSync(dataDir)).toBe(false);
});
