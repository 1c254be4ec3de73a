import { once } from 'node:events';
import { KVService } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { FrameReader, FrameType, frame, PREFACE } from '../../../../packages/rpc-server/test/http2-peer.js';
import { unaryCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { describeWays } from './describe-ways.js';
import { destroy, openWatch, putRequest } from './grpc-calls.js';

const FLAGS = [
  '--grpc-keepalive-min-time=50ms',
  '--grpc-keepalive-interval=100ms',
  '--grpc-keepalive-timeout=1s',
  '--max-concurrent-streams=7',
];

describeWays(FLAGS, (way) => {
  it('a connection has as many streams as the flag allows, and the next call waits for one of them', async () => {
    const session = way.http2();
    const [settings] = await once(session, 'remoteSettings');
    expect(settings.maxConcurrentStreams).toBe(7);
    const watches = Array.from({ length: 7 }, () => openWatch(session, 'k'));
    await Promise.all(watches.map((watch) => once(watch, 'response')));
    const waiting = unaryCall(session, KVService.methods.put, putRequest('next'));
    watches[0]?.close(8);
    expect((await waiting).trailers['grpc-status']).toBe('0');
    await destroy(session);
  });

  it('a connection whose client pings as often as it may goes on, however long it says nothing else', async () => {
    const honest = way.http2();
    let ended = false;
    honest.once('goaway', () => {
      ended = true;
    });
    const stream = openWatch(honest, 'honest');
    await once(stream, 'response');
    // As gRPC's clients do: the next one so long after the answer to the last.
    let answered = 0;
    const ping = (): void => {
      honest.ping((error) => {
        if (error !== null) return;
        answered += 1;
        setTimeout(() => honest.destroyed || ping(), 60);
      });
    };
    ping();
    await waitUntil('ten answers', () => answered >= 10);
    expect([ended, honest.destroyed]).toEqual([false, false]);
    honest.destroy();
  });

  it('a connection that is idle is pinged, and closed if no answer comes', async () => {
    const alive = way.http2();
    let pinged = 0;
    alive.on('ping', () => {
      pinged += 1;
    });
    const mute = way.socket('h2');
    const heard: number[] = [];
    const frames = new FrameReader();
    mute.on('data', (chunk: Buffer) => frames.push(chunk, (type) => heard.push(type)));
    mute.write(Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0)]));
    await once(mute, 'close');
    expect(heard.filter((type) => type === FrameType.PING)).toHaveLength(1);
    expect(heard.at(-1)).toBe(FrameType.GOAWAY);
    // A client that answers pings stays connected.
    await waitUntil('many pings', () => pinged >= 5);
    expect(alive.destroyed).toBe(false);
    alive.destroy();
  });

  it('a connection that answers no ping in time but sends something else goes on: on a slow line, answers wait behind data', async () => {
    const busy = way.socket('h2');
    const frames = new FrameReader();
    const moreWindow = frame(FrameType.WINDOW_UPDATE, 0, 0, Buffer.from([0, 0, 0, 1]));
    let pinged = 0;
    busy.on('data', (chunk: Buffer) =>
      frames.push(chunk, (type) => {
        if (type !== FrameType.PING) return;
        pinged += 1;
        busy.write(moreWindow);
      }),
    );
    busy.write(Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0)]));
    await waitUntil('five pings', () => pinged >= 5 || busy.destroyed);
    expect(busy.destroyed).toBe(false);
    busy.destroy();
  });
});
