import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withLingeringClose } from '../src/http/lingering-close.js';

const post = (path: string, body: string): string =>
  `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4\r\n\r\n${body}`;

/** Sends the text to a server that refuses every request. Resolves when the server has ended its side. */
async function sendRefused(text: string) {
  const served: unknown[] = [];
  const server = createServer(
    withLingeringClose(async (request, response) => {
      served.push(request.url);
      // Node detaches the request from its socket when the loop is left.
      if (request.url === '/abandoned') for await (const _chunk of request) break;
      response.writeHead(400, { connection: 'close' }).end();
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, allowHalfOpen: true });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
    client.destroy();
    server.close();
  });
  const [socket] = (await once(server, 'connection')) as [Socket];
  const closed = new Promise((resolve) => socket.once('close', resolve));
  client.resume().write(text);
  await once(client, 'end');
  return { client, socket, closed, served };
}

describe('after the last answer on a connection', () => {
  it('the server closes at once if the request was complete', async () => {
    const { socket } = await sendRefused('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    expect(socket.destroyed).toBe(true);
  });

  it.each(['/unread', '/abandoned'])('the server waits 30 seconds for the rest of a body: %s', async (path) => {
    const { socket } = await sendRefused(post(path, 'ab'));
    vi.advanceTimersByTime(29_999);
    expect(socket.destroyed).toBe(false);
    vi.advanceTimersByTime(1);
    expect(socket.destroyed).toBe(true);
  });

  it('the wait ends when the client closes', async () => {
    const { client, closed } = await sendRefused(post('/', 'ab'));
    expect(vi.getTimerCount()).toBe(1);
    client.end();
    await closed;
    expect(vi.getTimerCount()).toBe(0);
  });

  it('a further request is not served', async () => {
    const { client, closed, served } = await sendRefused(post('/first', 'ab'));
    client.end(`cd${post('/second', 'abcd')}`);
    await closed;
    expect(served).toEqual(['/first']);
  });
});
