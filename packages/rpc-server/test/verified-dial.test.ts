import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { IDENTITY_HEADER } from '../src/http/forwarded.js';
import { connectVerified } from '../src/index.js';

it.each(['keep-alive', 'close'])(
  'a server with "connection: %s" is used only if it is the expected one',
  async (connection) => {
    const server = createServer((_, response) =>
      response.writeHead(200, { connection, [IDENTITY_HEADER]: 'n1' }).end(),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const target = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const connect = (name: string) =>
      promisify(connectVerified)(target, undefined, { verify: async (_, shown) => shown === name });

    await expect(connect('n2')).rejects.toThrow('no member');
    const socket = await connect('n1');
    socket.end('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
    expect((await socket.toArray()).join('')).toMatch(/^HTTP\/1.1 200/);
  },
);
