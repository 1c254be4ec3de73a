import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { StatusCode } from '../src/index.js';
import { GrpcChannel } from '../src/internal/grpc-channel.js';

type Handler = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

const REQUEST = Buffer.from('ping');
const MAX_MESSAGE_BYTES = 16;

async function channelTo(handle: Handler): Promise<GrpcChannel> {
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined);
    handle(stream, headers);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const channel = new GrpcChannel(connect(`http://127.0.0.1:${port}`), MAX_MESSAGE_BYTES);
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  return channel;
}

/** Echoes the request, and then sends an error status unless the token is valid. */
const echo: Handler = (stream, { token }) => {
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  const status = token === 'valid' ? StatusCode.OK : StatusCode.UNAUTHENTICATED;
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
  stream.pipe(stream);
};

it('a response counts only if the status after it is OK', async () => {
  const channel = await channelTo(echo);
  expect(await channel.unary('/echo', REQUEST, { token: 'valid' })).toEqual(REQUEST);
  await expect(channel.unary('/echo', REQUEST)).rejects.toMatchObject({ code: StatusCode.UNAUTHENTICATED });
});

it('a response above the size limit fails the call', async () => {
  const channel = await channelTo(echo);
  const call = (bytes: number) => channel.unary('/echo', Buffer.alloc(bytes), { token: 'valid' });
  expect(await call(MAX_MESSAGE_BYTES)).toHaveLength(MAX_MESSAGE_BYTES);
  await expect(call(MAX_MESSAGE_BYTES + 1)).rejects.toMatchObject({ code: StatusCode.UNAVAILABLE });
});

it('a response that is not gRPC is reported with its HTTP status', async () => {
  const channel = await channelTo((stream) => {
    stream.respond({ ':status': 404 });
    stream.end('not found');
  });
  await expect(channel.unary('/echo', REQUEST)).rejects.toThrow('HTTP 404, not gRPC');
});

it('a call without a response times out', async () => {
  const channel = await channelTo(() => undefined);
  await expect(channel.unary('/echo', REQUEST, { timeoutMs: 10 })).rejects.toThrow('no answer within 10 ms');
});

it.each(['connecting', 'connected'])('closing a %s channel fails its calls with the reason', async (state) => {
  const close = (): void => channel.close(new Error('shutting down'));
  const channel = await channelTo(close);
  const call = channel.unary('/echo', REQUEST);
  if (state === 'connecting') close();
  await expect(call).rejects.toMatchObject({ message: 'shutting down' });
});
