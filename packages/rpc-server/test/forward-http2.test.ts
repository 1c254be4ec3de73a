import { once } from 'node:events';
import {
  createServer as createHttp2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
  type ServerOptions,
} from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HostGuard } from '../src/http/host-guard.js';
import { Http2Forwarding } from '../src/index.js';
import { answerOf, connectHttp2, openCall } from './raw-http2.js';

const GRPC = { 'content-type': 'application/grpc' };
const PLAIN = { 'content-type': 'text/plain' };

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Node's client and server, with the forwarder between them. */
async function forwarded(options: ServerOptions = {}) {
  const member = createHttp2Server(options);
  const target = new URL(await listen(member));
  const forwarding = new Http2Forwarding({
    guard: new HostGuard({ ownHosts: [], extraHosts: [], origins: [] }),
    targets: () => [target],
    tls: undefined,
    verify: async () => true,
    refusal: () => ({ text: 'refused', redirect: null }),
    onDefect: (error) => expect.soft(error).toBeUndefined(),
  });
  member.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined);
    if (headers[':path'] === '/version') stream.resume().respond({}, { endStream: true });
    else member.emit('call', stream, headers);
  });
  const session = connectHttp2(await listen(createServer({ noDelay: true }, (socket) => forwarding.accept(socket))));
  onTestFinished(() => session.destroy());
  return {
    session,
    async open(path = '/call', headers: IncomingHttpHeaders = PLAIN) {
      const near = openCall(session, { path }, headers);
      const [far, received] = (await once(member, 'call')) as [ServerHttp2Stream, object];
      return { near, far, received };
    },
    roundTrip: () => answerOf(openCall(session, { path: '/version' }).end()),
  };
}

it.each([4096, 100, 0])('headers arrive unchanged at a member with a table of %i bytes', async (headerTableSize) => {
  const { open } = await forwarded({ settings: { headerTableSize } });
  for (let call = 0; call < 150; call += 1) {
    const headers = { ':path': `/${call % 100}`, token: `t${call % 2}`, 7: 'é'.repeat(2 * call + 1) };
    const { near, received } = await open(headers[':path'], headers);
    expect(received).toMatchObject(headers);
    near.close();
  }
});

it('an interim response is skipped, and headers may be longer than a frame', async () => {
  const { near, far } = await (await forwarded()).open();
  const long = 'x'.repeat(40_000);
  far.additionalHeaders({ ':status': 103 });
  far.respond({ long }, { endStream: true });
  expect((await answerOf(near.end())).headers).toMatchObject({ ':status': 200, long });
});

it.each(['client', 'member'])('a %s that does not read stops the sender, but no other call', async (slow) => {
  const { open, roundTrip } = await forwarded();
  const { near, far } = await open();
  far.respond();
  const [sender, receiver] = slow === 'client' ? [far, near.end()] : [near, far];
  const body = Buffer.alloc(4 * 1024 * 1024, 'abcdefg');
  sender.end(body);
  for (let trip = 0; trip < 40; trip += 1) await roundTrip();
  expect(sender.writableLength).toBe(body.length);
  expect(body.equals(await buffer(receiver))).toBe(true);
});

it('an echo may be longer than all windows', async () => {
  const { near, far } = await (await forwarded()).open();
  far.respond();
  far.pipe(far);
  const body = Buffer.alloc(5 * 1024 * 1024, 'abcdefg');
  expect(body.equals(await buffer(near.end(body)))).toBe(true);
});

const MESSAGE = Buffer.concat([Uint8Array.of(0, 0, 0, 1, 0), Buffer.alloc(256)]);

type Loss = (far: ServerHttp2Stream) => unknown;

const endWith =
  (trailers: IncomingHttpHeaders): Loss =>
  (far) =>
    far.once('wantTrailers', () => far.sendTrailers(trailers)).end();

describe.each<[string, Loss]>([
  ['disconnects', (far) => far.session?.destroy()],
  ['resets the stream with an internal error', (far) => far.destroy(new Error('lost'))],
  ['sends UNAVAILABLE', endWith({ 'grpc-status': '14' })],
  ['sends no trailers', endWith({})],
  ['sends trailers without a status', endWith({ a: 'b' })],
])('if the member or its proxy %s', { tags: ['slow'] }, (_, lose) => {
  it.each([
    [0, 'status 14'],
    [3, 'a lost connection'],
    [100, 'a lost connection'],
  ])('after %i bytes of a message, the client sees %s', async (bytes, outcome) => {
    const { open, session } = await forwarded();
    const { near, far } = await open('/call', GRPC);
    far.respond(GRPC, { waitForTrailers: true });
    far.write(Buffer.concat([MESSAGE, MESSAGE.subarray(0, bytes)]));
    await once(near, 'data');
    lose(far);
    const seen = new Promise((resolve) => {
      near.on('trailers', (trailers) => resolve(`status ${trailers['grpc-status']}`));
      session.on('close', () => resolve('a lost connection'));
    });
    expect(await seen).toBe(outcome);
  });
});

it.each([502, 400, 200, 204])(
  "a proxy's page with the status %i reaches a gRPC client as UNAVAILABLE",
  async (status) => {
    const { near, far } = await (await forwarded()).open('/call', GRPC);
    far.respond({ ':status': status, 'content-type': 'text/html' });
    if (far.writable) far.end('<html>');
    const { trailers } = await answerOf(near.end());
    expect(trailers).toMatchObject({ 'grpc-status': '14', 'grpc-message': expect.stringContaining(`HTTP ${status}`) });
  },
);
