/** Callers that try to read a secret at a port, over each protocol, with no retry and no redirect. */
import { once } from 'node:events';
import { request as requestHttp } from 'node:http';
import { connect } from 'node:http2';
import { request as requestHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { KVService, RangeRequest, type RpcError, StatusCode, stringifyJson } from '@understudy/protocol';
import { grpcFrame } from '@understudy/protocol/internal';
import type { DialTls } from '@understudy/rpc-server';
import { RpcSocket } from '../../src/net/rpc-socket.js';

export const SECRET = { key: 'secret', value: 'only-for-insiders' };

export interface Caller {
  /** Null for a caller that speaks no TLS. */
  readonly tls: ConnectionOptions | null;
  readonly token: string;
}

/** Resolves with what the port has sent. */
type Protocol = (url: string, tls: ConnectionOptions, token: string) => Promise<string>;

/** A learner serves only this kind of read. */
const RANGE = RangeRequest.create({ key: Buffer.from(SECRET.key), serializable: true });

const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  async JSON(url, tls, token) {
    const body = await post(`${url}/v3/kv/range`, tls, token, stringifyJson(RangeRequest, RANGE));
    return atob(JSON.parse(body).kvs[0].value);
  },
  async gRPC(url, tls, token) {
    const session = connect(url, tls).on('error', () => undefined);
    const headers = { ':method': 'POST', ':path': KVService.methods.range.path, 'content-type': 'application/grpc' };
    const stream = session.request({ ...headers, token }).end(grpcFrame(RangeRequest.encode(RANGE)));
    return text(stream).finally(() => session.destroy());
  },
  async WebSocket(url, tls, token) {
    const socket = new RpcSocket(url, { tls: tls as DialTls, connect: undefined }, { maxFrameBytes: 4 * 1024 * 1024 });
    const answer = socket.session.unary(KVService.methods.range, RANGE, { token });
    const { kvs } = await answer.finally(() => socket.close('done'));
    return Buffer.concat(kvs.map(({ value }) => value)).toString();
  },
};

export const ALL_PROTOCOLS = Object.keys(PROTOCOLS);

/** The protocols over which the caller gets the secret. */
export async function readsOver(url: string, caller: Caller): Promise<string[]> {
  const dialled = target(url, caller);
  const read = (protocol: Protocol) => protocol(...dialled, caller.token).catch(() => '');
  const answers = await Promise.all(Object.values(PROTOCOLS).map(read));
  return ALL_PROTOCOLS.filter((_, at) => answers[at]?.includes(SECRET.value));
}

/**
 * How a read ends over gRPC and over WebSocket, where a certificate can be a login: `served`, `unavailable` if a client would
 * try another endpoint, or else the code.
 */
export function loginOutcomes(url: string, caller: Caller, headers: Record<string, string> = {}): Promise<string[]> {
  const [dialled, tls] = target(url, caller);
  const outcomeOf = (code: number): string =>
    ({ [StatusCode.OK]: 'served', [StatusCode.UNAVAILABLE]: 'unavailable' })[code] ?? `code ${code}`;
  const overGrpc = new Promise<number>((resolve) => {
    const session = connect(dialled, tls).on('error', () => undefined);
    const head = { ':method': 'POST', ':path': KVService.methods.range.path, 'content-type': 'application/grpc' };
    const stream = session.request({ ...head, ...headers, token: caller.token });
    let status: number = StatusCode.UNAVAILABLE;
    for (const event of ['response', 'trailers']) {
      stream.on(event, (fields) => {
        status = Number(fields['grpc-status'] ?? status);
      });
    }
    stream
      .on('error', () => undefined)
      .on('close', () => {
        session.destroy();
        resolve(status);
      });
    stream.resume().end(grpcFrame(RangeRequest.encode(RANGE)));
  });
  const socket = new RpcSocket(
    dialled,
    { tls: tls as DialTls, connect: undefined },
    { maxFrameBytes: 4 * 1024 * 1024, headers },
  );
  const overWebSocket = socket.session
    .unary(KVService.methods.range, RANGE, { token: caller.token })
    .then(
      () => StatusCode.OK,
      (error: RpcError) => error.code,
    )
    .finally(() => socket.close('done'));
  return Promise.all([overGrpc.then(outcomeOf), overWebSocket.then(outcomeOf)]);
}

/** A peer port has no check after the handshake, so any answer means that the caller is in. */
export function entersPeerPort(url: string, caller: Caller): Promise<boolean> {
  return post(...target(url, caller), '', '').then(
    () => true,
    () => false,
  );
}

function target(url: string, { tls }: Caller): [string, ConnectionOptions] {
  const dialled = url.replace(/^https?/, tls === null ? 'http' : 'https').replace('0.0.0.0', '127.0.0.1');
  return [dialled, { secureContext: createSecureContext(tls ?? {}), rejectUnauthorized: false }];
}

export async function post(url: string, tls: ConnectionOptions, token: string, body: string): Promise<string> {
  const options = { ...tls, method: 'POST', agent: false, headers: { authorization: token } };
  const request = (url.startsWith('https') ? requestHttps : requestHttp)(url, options);
  const [response] = await once(request.on('error', () => undefined).end(body), 'response');
  return text(response);
}
