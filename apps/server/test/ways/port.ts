/** A client port, and the connections that a test can open to it. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type ClientRequest, type IncomingMessage, type RequestOptions, request } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2, type Settings } from 'node:http2';
import { request as requestSecurely } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import type { Authority } from '@understudy/testbed';
import { type ClientOptions, WebSocket } from 'ws';

export type ClientTls = Readonly<Record<'servername' | 'ca' | 'cert' | 'key', string>>;

/** The CA, and a client certificate with the name `alice`. */
export function clientTls(authority: Authority): ClientTls {
  const { certFile, keyFile } = authority.sign('alice');
  const read = (file: string): string => readFileSync(file, 'utf8');
  return { servername: 'localhost', ca: read(authority.caFile), cert: read(certFile), key: read(keyFile) };
}

export class Port {
  constructor(
    public url = '',
    public tls?: ClientTls | undefined,
  ) {}

  socket(protocol: 'http/1.1' | 'h2' = 'http/1.1'): Socket {
    const address = { host: '127.0.0.1', port: Number(new URL(this.url).port) };
    const { tls } = this;
    const socket = tls ? connectTls({ ...address, ...tls, ALPNProtocols: [protocol] }) : connectTcp(address);
    return socket.setNoDelay().on('error', () => undefined);
  }

  http2(settings: Settings = {}): ClientHttp2Session {
    return connectHttp2(this.url, { ...this.tls, settings }).on('error', () => undefined);
  }

  webSocket(path: string, protocols: string[] = [], options: ClientOptions = {}): WebSocket {
    const url = `${this.url.replace('http', 'ws')}${path}`;
    return new WebSocket(url, protocols, { ...this.tls, ...options });
  }

  /** Begins a request over HTTP/1.1, by default a POST. */
  request(path: string, options: RequestOptions = {}): ClientRequest {
    const begin = this.tls ? requestSecurely : request;
    return begin(new URL(path, this.url), { method: 'POST', ...this.tls, ...options }).on('error', () => undefined);
  }

  /** A whole request, by default a POST if it has a body. Follows no redirect. */
  async http(path: string, body?: string | Buffer, options: RequestOptions = {}) {
    const sent = this.request(path, { method: body === undefined ? 'GET' : 'POST', ...options }).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: response.statusCode ?? 0, headers: response.headers, text: await text(response) };
  }
}
