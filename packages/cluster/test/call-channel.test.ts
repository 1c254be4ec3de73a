import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { deferred } from '@understudy/waiting';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { CallChannel, type ServedChannel, serveCalls } from '../src/channel/call-channel.js';
import { Channel, type Upgrade } from '../src/channel/channel.js';
import { PLAIN_DIAL } from '../src/net/dial.js';

const SECRET = Buffer.from('a secret of the tests');
const CALL = { clusterId: '1', request: 'ping', timeoutMs: 20_000 };

async function listen(onUpgrade: (upgrade: Upgrade) => void): Promise<string> {
  const server = createServer().on('upgrade', (...upgrade) => onUpgrade(upgrade));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function member(answer: (channel: ServedChannel<string>) => Promise<unknown>): Promise<string> {
  return listen((upgrade) =>
    Channel.accept(upgrade, SECRET, (channel: ServedChannel<string>) => serveCalls(channel, () => answer(channel))),
  );
}

function call(url: string, secret = SECRET): Promise<unknown> {
  const channel = new CallChannel(url, secret, PLAIN_DIAL);
  return channel.call(CALL, undefined).finally(() => channel.retire(0));
}

it('a result keeps the types that JSON would lose', async () => {
  const result = { id: 1n, seen: new Map([['a', undefined]]), bytes: Uint8Array.of(1) };
  expect(await call(await member(async () => result))).toEqual(result);
});

it('a caller with another secret is told so, and reaches nothing', async () => {
  const answer = vi.fn();
  await expect(call(await member(answer), Buffer.from('another secret of the tests'))).rejects.toMatchObject({
    code: 'wrong-secret',
    outcome: 'not-applied',
  });
  expect(answer).not.toHaveBeenCalled();
});

it('a machine that only echoes the handshake does not pass for a member', async () => {
  const url = await listen((upgrade) =>
    new WebSocketServer({ noServer: true }).handleUpgrade(...upgrade, (socket) =>
      socket.on('message', (frame) => socket.send(frame)),
    ),
  );
  await expect(call(url)).rejects.toMatchObject({ code: 'wrong-secret', outcome: 'not-applied' });
});

it('the outcome is unknown if the connection ends after the call was sent', async () => {
  const url = await member(async (channel) => channel.close('crashed'));
  await expect(call(url)).rejects.toMatchObject({ code: 'unavailable', outcome: 'unknown' });
});

it('the outcome is unknown if the result cannot be sent', async () => {
  await expect(call(await member(async () => () => 1))).rejects.toMatchObject({ code: 'failed', outcome: 'unknown' });
});

it('a retired connection ends a call that is never answered', async () => {
  const arrived = deferred<void>();
  const url = await member(() => new Promise(() => arrived.resolve()));
  const channel = new CallChannel(url, SECRET, PLAIN_DIAL);
  const ended = expect(channel.call(CALL, undefined)).rejects.toMatchObject({
    code: 'unavailable',
    outcome: 'unknown',
  });
  await arrived.promise;
  await channel.retire(10);
  await ended;
});
