/** A reverse proxy that serves one machine under a path prefix, WebSockets too. Other paths get a page of its own. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';

export const PREFIX = '/tools/store';

/** As in nginx, the prefix without its final slash does not match. */
const isProxied = ({ url = '' }: IncomingMessage): boolean => url.startsWith(`${PREFIX}/`);

export interface ReverseProxy extends Disposable {
  readonly origin: string;
}

export async function startProxy(target: string, { keepsHost }: { keepsHost: boolean }): Promise<ReverseProxy> {
  const { host, hostname, port } = new URL(target);
  const passed = ({ url = '', method = 'GET', headers }: IncomingMessage) => ({
    method,
    path: url.slice(PREFIX.length),
    headers: keepsHost ? headers : { ...headers, host },
  });
  const server = createServer((incoming, response) => {
    if (!isProxied(incoming)) {
      response.writeHead(200, { 'content-type': 'text/html' }).end('<title>Another site</title>');
      return;
    }
    const outgoing = request(target, passed(incoming), (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    incoming.pipe(outgoing).on('error', () => response.destroy());
  });
  server.on('upgrade', (incoming, socket) => {
    const { path, headers } = passed(incoming);
    const upstream = connect(Number(port), hostname);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    upstream.write(`GET ${path} HTTP/1.1\r\n${lines.join('')}\r\n`);
    if (isProxied(incoming)) pipeline(socket, upstream, socket, () => upstream.destroy());
    else for (const each of [socket, upstream]) each.destroy();
  });
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
