import { once } from 'node:events';
import type { ClientHttp2Session } from 'node:http2';
import { gzipSync } from 'node:zlib';
import {
  encodeGrpcMessage,
  GrpcMessageReader,
  HealthCheckRequest,
  HealthCheckResponse,
  HealthService,
  KVService,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ServerReflectionRequest,
  ServerReflectionResponse,
  ServingStatus,
  WatchRequest,
  WatchResponse,
} from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { encodeFields, FrameType, frame, PREFACE } from '../../../../packages/rpc-server/test/http2-peer.js';
import { answerOf, openCall, unaryCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { record } from '../recorded-socket.js';
import { describeWays } from './describe-ways.js';
import { bytes, destroy, goawayOf, openWatch, putRequest } from './grpc-calls.js';

const { put, range } = KVService.methods;

describeWays(['--max-request-bytes=100000', '--grpc-keepalive-min-time=1h'], (way) => {
  let session: ClientHttp2Session;

  beforeEach(() => {
    session = way.http2();
  });
  afterEach(() => destroy(session));

  async function storedAt(key: string): Promise<string | undefined> {
    const answer = await unaryCall(session, range, RangeRequest.create({ key: bytes(key) }));
    const [kv] = RangeResponse.decode(answer.messages[0] as Uint8Array).kvs;
    return kv === undefined ? undefined : Buffer.from(kv.value).toString();
  }

  describe('a gRPC call', () => {
    it('is answered with headers, a message, and the status in trailers', async () => {
      const answer = await unaryCall(session, put, putRequest('a', '1'));
      expect(answer.headers).toMatchObject({ ':status': 200, 'content-type': 'application/grpc' });
      expect(PutResponse.decode(answer.messages[0] as Uint8Array).header?.revision).toBeGreaterThan(1);
      expect(answer.trailers).toMatchObject({ 'grpc-status': '0' });
      expect(await storedAt('a')).toBe('1');
    });

    it('that fails is answered with a status alone', async () => {
      const answer = await unaryCall(session, put, putRequest(''));
      expect(answer.messages).toEqual([]);
      expect(answer.headers).toMatchObject({
        ':status': 200,
        'grpc-status': '3',
        'grpc-message': 'etcdserver: key is not provided',
      });
    });

    it('takes a message in many pieces, and one that is compressed with gzip', async () => {
      const inPieces = openCall(session, put);
      const frame = encodeGrpcMessage(PutRequest, putRequest('pieces', 'v'.repeat(90_000)));
      for (let at = 0; at < frame.length; at += 10_000) inPieces.write(frame.subarray(at, at + 10_000));
      inPieces.end();
      expect((await answerOf(inPieces)).trailers['grpc-status']).toBe('0');
      const packed = gzipSync(PutRequest.encode(putRequest('packed', 'v')));
      const prefix = Buffer.from([1, 0, 0, 0, packed.length]);
      const compressed = openCall(session, put, { 'grpc-encoding': 'gzip' });
      compressed.end(Buffer.concat([prefix, packed]));
      expect((await answerOf(compressed)).trailers['grpc-status']).toBe('0');
      expect([(await storedAt('pieces'))?.length, await storedAt('packed')]).toEqual([90_000, 'v']);
    });

    it.each([
      ['an unknown service', '/no.Such/Method', 'unknown service no.Such'],
      ['an unknown method', '/etcdserverpb.KV/Grab', 'unknown method Grab for service etcdserverpb.KV'],
      ['no method at all', '/', 'malformed method name: "/"'],
    ])('of %s is unimplemented', async (_what, path, text) => {
      const stream = openCall(session, { path });
      stream.end(encodeGrpcMessage(PutRequest, putRequest('x')));
      expect((await answerOf(stream)).trailers).toMatchObject({ 'grpc-status': '12', 'grpc-message': text });
    });

    it('with an unknown compression is unimplemented, and gets the list of known ones', async () => {
      const answer = await unaryCall(session, put, putRequest('x'), { 'grpc-encoding': 'snappy' });
      expect(answer.trailers).toMatchObject({ 'grpc-status': '12', 'grpc-accept-encoding': 'identity,gzip' });
    });

    it('with another content type gets 415', async () => {
      const answer = await unaryCall(session, put, putRequest('x'), { 'content-type': 'application/json' });
      expect(answer.headers[':status']).toBe(415);
    });

    it('above the limit is refused before it is read, with the words of gRPC', async () => {
      const stream = openCall(session, put);
      stream.write(Buffer.from([0, 0, 0xf0, 0, 0]));
      const answer = await answerOf(stream);
      expect(answer.trailers).toMatchObject({
        'grpc-status': '8',
        'grpc-message': 'grpc: received message larger than max (15728640 vs. 624288)',
      });
      expect(answer.rstCode).toBe(0);
    });

    it('that unpacks to more than the limit is refused', async () => {
      const packed = gzipSync(Buffer.alloc(50_000_000));
      const prefix = Buffer.alloc(5, 1);
      prefix.writeUInt32BE(packed.length, 1);
      const stream = openCall(session, put, { 'grpc-encoding': 'gzip' });
      stream.end(Buffer.concat([prefix, packed]));
      expect((await answerOf(stream)).trailers['grpc-status']).toBe('8');
    });

    it.each([
      ['that ends within a message', Buffer.from([0, 0, 0, 0, 9, 1])],
      ['of garbage', Buffer.from([0, 0, 0, 0, 3, 0xff, 0xff, 0xff])],
      ['with an unknown flag', Buffer.from([9, 0, 0, 0, 0])],
      ['that is not gzip but says so', Buffer.from([1, 0, 0, 0, 1, 1])],
    ])('%s is an invalid argument', async (_what, frame) => {
      const stream = openCall(session, put, { 'grpc-encoding': 'gzip' });
      stream.end(frame);
      expect((await answerOf(stream)).trailers['grpc-status']).toBe('3');
    });

    it('that is refused at length gets as much of the reason as headers hold, whatever its alphabet', async () => {
      const lengthy = { 'grpc-encoding': 'ü€'.repeat(3000) };
      const { trailers } = await unaryCall(session, put, putRequest('x'), lengthy);
      expect(trailers['grpc-status']).toBe('12');
    });

    it('without a message is refused', async () => {
      const stream = openCall(session, put);
      stream.end();
      expect((await answerOf(stream)).trailers['grpc-status']).toBe('12');
    });

    it('fails at its deadline, and an invalid timeout is refused', async () => {
      const late = await unaryCall(session, put, putRequest('late'), { 'grpc-timeout': '0S' });
      expect(late.trailers['grpc-status']).toBe('4');
      const stream = openWatch(session, 'late', { 'grpc-timeout': '50m' });
      expect((await answerOf(stream)).trailers['grpc-status']).toBe('4');
      const odd = await unaryCall(session, put, putRequest('late'), { 'grpc-timeout': 'soon' });
      expect(odd.trailers['grpc-status']).toBe('13');
      expect(await storedAt('late')).toBeUndefined();
    });

    it('of a foreign web page is refused', async () => {
      const answer = await unaryCall(session, put, putRequest('x'), { origin: 'http://evil.example' });
      expect(answer.trailers['grpc-status']).toBe('7');
    });

    it('may have 15 kB of metadata, and is told the limit if it has 60 kB', async () => {
      const send = async (size: number) =>
        (await unaryCall(session, put, putRequest('x'), { large: 'x'.repeat(size) })).trailers;
      expect(await send(15_000)).toMatchObject({ 'grpc-status': '0' });
      expect(await send(60_000)).toMatchObject({
        'grpc-status': '8',
        'grpc-message': expect.stringContaining('16384'),
      });
    });

    it('is answered beside 1,500 streams on its connection', async () => {
      await Promise.all(Array.from({ length: 1500 }, () => once(openWatch(session, 'idle'), 'response')));
      expect((await unaryCall(session, put, putRequest('x'))).trailers['grpc-status']).toBe('0');
    });

    // What etcd's own clients put there: etcdctl for status, hash, defragment, alarms and snapshots; those of 3.5.0 always.
    it.each(['http://10.0.0.1:2379', 'https://[::1]:2379', '#initially=[a:2379;b:2379]', ''])(
      'may have the authority %j',
      async (authority) => {
        const target = { ':method': 'POST', ':scheme': 'http', ':path': put.path, ':authority': authority };
        const headers = encodeFields({ ...target, 'content-type': 'application/grpc', te: 'trailers' });
        const request = encodeGrpcMessage(PutRequest, putRequest('x'));
        const { socket, received } = record(way.socket('h2'));
        socket.write(Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0)]));
        socket.write(Buffer.concat([frame(FrameType.HEADERS, 4, 1, headers), frame(FrameType.DATA, 1, 1, request)]));
        await expect.poll(received).toContain('grpc-status\x010');
        socket.destroy();
      },
    );

    it('may come a thousand at a time', { tags: ['slow'] }, async () => {
      const answers = await Promise.all(
        Array.from({ length: 1000 }, (_, index) => unaryCall(session, put, putRequest(`many/${index}`))),
      );
      expect(new Set(answers.map((answer) => answer.trailers['grpc-status']))).toEqual(new Set(['0']));
    });
  });

  describe('a gRPC stream', () => {
    it('sends events as they come, and ends with OK once nothing can come any more', async () => {
      const stream = openWatch(session, 'watched');
      const answer = answerOf(stream);
      await once(stream, 'response');
      await unaryCall(session, put, putRequest('watched', '1'));
      const cancelRequest = { watchId: 0 };
      stream.end(encodeGrpcMessage(WatchRequest, WatchRequest.create({ cancelRequest })));
      const { messages, trailers } = await answer;
      const told = messages.map((message) => WatchResponse.decode(message));
      expect(told.map(({ created, canceled, events }) => [created, canceled, events.length])).toEqual([
        [true, false, 0],
        [false, false, 1],
        [false, true, 0],
      ]);
      expect(trailers['grpc-status']).toBe('0');
    });

    it('holds back for a client that does not read, and loses nothing', async () => {
      const stream = openWatch(session, 'slow');
      const answer = answerOf(stream);
      await once(stream, 'response');
      stream.pause();
      const value = 'v'.repeat(50_000);
      await Promise.all(Array.from({ length: 100 }, () => unaryCall(session, put, putRequest('slow', value))));
      const reader = new GrpcMessageReader(200 * value.length);
      let events = 0;
      const done = new Promise<void>((resolve) => {
        stream.on('data', (chunk: Buffer) => {
          reader.push(chunk, (message) => {
            events += WatchResponse.decode(message).events.length;
          });
          if (events >= 100) resolve();
        });
      });
      stream.resume();
      await done;
      stream.close();
      const { messages } = await answer;
      const revisions = messages.flatMap((message) =>
        WatchResponse.decode(message).events.map(({ kv }) => kv?.modRevision),
      );
      expect(new Set(revisions).size).toBe(revisions.length);
      expect(revisions.length).toBeGreaterThanOrEqual(100);
    });
  });

  describe("gRPC's own services", () => {
    it('say that this server serves, and what it does not know', async () => {
      const { check, watch } = HealthService.methods;
      const asked = async (service: string) => unaryCall(session, check, HealthCheckRequest.create({ service }));
      for (const service of ['', 'etcdserverpb.KV']) {
        const [message] = (await asked(service)).messages as [Uint8Array];
        expect(HealthCheckResponse.decode(message).status).toBe(ServingStatus.SERVING);
      }
      expect((await asked('no.Such')).trailers['grpc-status']).toBe('5');
      const stream = openCall(session, watch);
      const reader = new GrpcMessageReader(1000);
      const first = new Promise<Uint8Array>((resolve) => {
        stream.on('data', (chunk: Buffer) => reader.push(chunk, resolve));
      });
      stream.end(encodeGrpcMessage(HealthCheckRequest, HealthCheckRequest.create()));
      expect(HealthCheckResponse.decode(await first).status).toBe(ServingStatus.SERVING);
      stream.close(8);
    });

    it.each(['v1', 'v1alpha'])('describe what there is: reflection %s', async (version) => {
      const stream = openCall(session, { path: `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo` });
      const ask = (init: Partial<ServerReflectionRequest>): void =>
        void stream.write(encodeGrpcMessage(ServerReflectionRequest, ServerReflectionRequest.create(init)));
      ask({ listServices: '' });
      ask({ fileContainingSymbol: 'etcdserverpb.KV.Put' });
      ask({ fileByFilename: 'no.proto' });
      stream.end();
      const { messages, trailers } = await answerOf(stream);
      const [list, file, none] = messages.map((message) => ServerReflectionResponse.decode(message));
      expect(list?.listServicesResponse?.service).toContainEqual({ name: 'etcdserverpb.KV' });
      expect(file?.fileDescriptorResponse?.fileDescriptorProto.length).toBeGreaterThan(2);
      expect(none?.errorResponse?.errorCode).toBe(5);
      expect(trailers['grpc-status']).toBe('0');
    });
  });

  describe('/metrics', () => {
    it("counts calls in the names of gRPC's servers, by code", async () => {
      const handled = async (method: string, code: string): Promise<number> => {
        const { text } = await way.http('/metrics');
        const labels = `grpc_service="[a-z.]+",grpc_method="${method}",grpc_code="${code}"`;
        return Number(
          new RegExp(`^grpc_server_handled_total{grpc_type="[a-z_]+",${labels}} (\\d+)$`, 'mi').exec(text)?.[1] ?? 0,
        );
      };
      const [ok, bad, gone] = [
        await handled('Put', 'OK'),
        await handled('Put', 'InvalidArgument'),
        await handled('Watch', 'Canceled'),
      ];
      await unaryCall(session, put, putRequest('counted'));
      await unaryCall(session, put, putRequest(''));
      const stream = openWatch(session, 'counted');
      await once(stream, 'response');
      stream.close(8);
      expect([await handled('Put', 'OK'), await handled('Put', 'InvalidArgument')]).toEqual([ok + 1, bad + 1]);
      await waitUntil('the watch is counted', async () => (await handled('Watch', 'Canceled')) === gone + 1);
    });
  });

  describe('an HTTP/2 connection', () => {
    it('serves probes and JSON as well', async () => {
      const version = session.request({ ':path': '/version' });
      expect(JSON.parse(String((await answerOf(version)).messages[0]))).toHaveProperty('etcdserver');
      const call = session.request({ ':method': 'POST', ':path': '/v3/kv/range', 'content-type': 'application/json' });
      call.end(JSON.stringify({ key: 'YQ==' }));
      const answer = await answerOf(call);
      expect([answer.headers[':status'], JSON.parse(String(answer.messages[0]))]).toEqual([
        200,
        expect.objectContaining({ header: expect.anything() }),
      ]);
    });

    it('whose client pings too often is ended', async () => {
      const stream = openWatch(session, 'pings');
      await once(stream, 'response');
      const goaway = goawayOf(session);
      for (let count = 0; count < 10; count += 1) session.ping(() => undefined);
      expect(await goaway).toEqual({ code: 0xb, text: 'too_many_pings' });
      await waitUntil('the connection is closed', async () => session.destroyed);
    });

    it('whose client measures the line while a long answer comes, a ping each round trip, goes on', {
      tags: ['slow'],
    }, async () => {
      const value = 'v'.repeat(99_000);
      await Promise.all(
        Array.from({ length: 50 }, (_, index) => unaryCall(session, put, putRequest(`long/${index}`, value))),
      );
      let pings = 0;
      let unanswered = false;
      const measure = (): void => {
        if (unanswered) return;
        unanswered = true;
        pings += 1;
        session.ping(() => {
          unanswered = false;
        });
      };
      const all = RangeRequest.create({ key: bytes('long/'), rangeEnd: bytes('long0') });
      const stream = openCall(session, range);
      stream.on('data', measure);
      stream.end(encodeGrpcMessage(RangeRequest, all));
      const { messages, trailers } = await answerOf(stream);
      expect(trailers['grpc-status']).toBe('0');
      expect(RangeResponse.decode(messages[0] as Uint8Array).kvs).toHaveLength(50);
      // More than are forgiven: it is the data between them that makes them good.
      expect(pings).toBeGreaterThan(10);
    });
  });
});
