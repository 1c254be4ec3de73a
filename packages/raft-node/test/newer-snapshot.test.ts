import { EMPTY_CONF_STATE, Message, MessageType } from '@understudy/raft-core';
import { WsTransport } from '@understudy/transport-ws';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { TransportHandlers } from '../src/index.js';
import { joinParts } from '../src/wire/bytes.js';
import { writeFrame, writeSnapshotHeader } from '../src/wire/frame.js';
import { RealCluster } from './real-cluster.js';

function headerOf(index: number, term = 2): Uint8Array {
  const message = new Message(MessageType.Snap, 4, 1, term);
  const confState = { ...EMPTY_CONF_STATE, voters: [1], learners: [4] };
  message.snapshot = { index, term: 1, confState, data: new Uint8Array(0) };
  return writeSnapshotHeader(message, 1);
}

/** Sends one chunk, and then nothing for ever. `isRead` resolves when the chunk has been taken. */
function silentStream() {
  let read = (): void => {};
  const isRead = new Promise<void>((resolve) => {
    read = resolve;
  });
  async function* chunks() {
    yield new Uint8Array(10);
    read();
    await new Promise(() => {});
  }
  return { isRead, chunks: chunks() };
}

test('a new offer replaces a snapshot whose sender has gone silent, and that of a former leader does not', async () => {
  const start = vi.spyOn(WsTransport.prototype, 'start');
  const cluster = await RealCluster.start([]);
  onTestFinished(() => cluster.stop());
  const { node } = await cluster.startMember(4);
  const handlers = start.mock.lastCall?.[0] as TransportHandlers;
  handlers.onFrame(1, 'control', joinParts(writeFrame([new Message(MessageType.Heartbeat, 4, 1, 2)], 0, 1, [], 1)));
  expect(node.term).toBe(2);
  const [first, second] = [silentStream(), silentStream()];
  const ends: string[] = [];
  handlers.onSnapshot(1, headerOf(10), first.chunks).catch((error: Error) => ends.push(error.message));
  await first.isRead;

  await expect(handlers.onSnapshot(1, headerOf(30, 1), silentStream().chunks)).rejects.toThrow('from term 1');
  expect(ends).toEqual([]);
  void handlers.onSnapshot(1, headerOf(20), second.chunks);
  await second.isRead;
  expect(ends).toEqual([expect.stringContaining('a newer snapshot replaces this one')]);
});
