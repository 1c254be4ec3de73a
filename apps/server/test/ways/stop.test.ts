import { once } from 'node:events';
import { encodeGrpcMessage, KVService, PutRequest, RangeRequest, type RpcError } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { answerOf, openCall, unaryCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { RpcSocket } from '../../src/net/rpc-socket.js';
import { ALL_KEYS, Api } from './api.js';
import { describeWays } from './describe-ways.js';
import { expectedAt } from './differences.js';
import { bytes, goawayOf, putRequest } from './grpc-calls.js';
import { LOST, PROTOCOLS } from './protocols.js';

const { put, range } = KVService.methods;

describeWays([], (way) => {
  it('a stop leaves the outcome of no write of a WebSocket client unknown', async () => {
    const socket = new RpcSocket(way.url, { tls: way.tls, connect: undefined }, { maxFrameBytes: 2 ** 21 });
    let written = 0;
    const write = async (): Promise<never> => {
      for (; ; written += 1) await socket.session.unary(put, PutRequest.create({ key: bytes('k') }));
    };
    const outcomes = Array.from({ length: 4 }, () => write().catch(({ outcome }: RpcError) => outcome));
    await expect.poll(() => written).toBeGreaterThan(10);
    await way.entrance.stop();
    expect(await Promise.all(outcomes)).toEqual(Array(4).fill('not-applied'));
  });
});

describeWays([], (way) => {
  it('a stop sends GOAWAY, and ends every call in a way that clients retry', async () => {
    const [idle, stalled] = [way.http2(), way.http2()];
    for (let index = 0; index < 4; index += 1)
      await unaryCall(idle, put, putRequest(`k${index}`, 'v'.repeat(1_000_000)));
    const watches = PROTOCOLS.map((protocol) => new Api(way, protocol).open('watch', { create_request: ALL_KEYS }));
    await Promise.all(watches.map((watch) => watch.next()));
    const list = openCall(stalled, range);
    const listed = answerOf(list);
    list.pause().end(encodeGrpcMessage(RangeRequest, RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l') })));
    await once(list, 'response');
    const [goaway, closed] = [goawayOf(idle), once(idle, 'close')];

    await way.entrance.stop();
    expect((await goaway).code).toBe(0);
    await closed;
    const stopped = { code: 14, error: 'etcdserver: server stopped' };
    const [grpc, json, webSocket] = await Promise.all(watches.map((watch) => watch.next()));
    expect(grpc).toEqual(stopped);
    expect(json).toEqual(expectedAt(way.role, 'stop') === 'error' ? stopped : { code: LOST.code, error: LOST.text });
    expect(webSocket).toMatchObject({ code: 14 });
    list.resume();
    // Clients report a status within a message as an internal error.
    const { messages, trailers } = await listed;
    expect([messages.length, trailers['grpc-status']]).toEqual([0, undefined]);
  });
});
