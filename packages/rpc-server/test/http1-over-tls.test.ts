import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, createServer } from 'node:tls';
import { Authority, lacks } from '@understudy/testbed';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CLIENT_PORT_TIMEOUTS, createHttp1 } from '../src/port/protocol-detection.js';

/** Many TLS records, and more than a socket takes without a `drain`. */
const LONG = 'x'.repeat(200_000);
const GET = 'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n';

const onRequest: RequestListener = (request, response) => {
  if (request.method === 'GET') response.end(LONG);
  else
    void text(request).then(
      (body) => response.end(`received ${body.length}`),
      () => undefined,
    );
};

/** Sends the requests in one write, and resolves with all that the server sends until it closes. */
async function exchange(requests: string): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'http1-over-tls-'));
  const authority = new Authority(directory);
  const { certFile, keyFile } = authority.sign('server');
  const http1 = createHttp1({ onRequest, onUpgrade: () => undefined, onHttp2: () => undefined }, CLIENT_PORT_TIMEOUTS);
  const pair = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const server = createServer(pair, (socket) => http1.emit('connection', socket));
  // On a stalled machine, a refused client would be cut off before it has read the answer.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
    http1.close();
    rmSync(directory, { recursive: true });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: '127.0.0.1', port, ca: readFileSync(authority.caFile) });
  client.write(requests);
  return (await text(client)).replaceAll(LONG, '');
}

describe.skipIf(lacks('openssl'))('while a long answer is being sent over TLS', () => {
  it('a long request on the same connection is served', async () => {
    const head = `POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: ${LONG.length}\r\n\r\n`;
    expect(await exchange(GET + head + LONG)).toContain(`received ${LONG.length}`);
  });

  it('a malformed request is refused, and the bytes behind it are discarded', async () => {
    expect(await exchange(`${GET}${GET}GET / HTTP/1.1\r\nno header\r\n${LONG}`)).toContain('400 Bad Request');
  });
});
