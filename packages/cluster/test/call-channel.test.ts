import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { CallChannel, type ServedChannel, serveCalls } from '../src/channel/call-channel.js';
import { Channel, type Upgrade } from '../src/channel/channel.js';
import { PLAIN_DIAL } from '../src/net/dial.js';
import { ClusterError } from '../src/runtime/errors.js';

const SECRET = Buffer.from('a secret of the tests');
const CALL = { clusterId: '1', request: 'ping', timeoutMs: 20_000 };

// Only the tests move the clock of the pings, so a stall of the machine closes no channel.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  return () => void vi.useRealTimers();
});

async function listen(onUpgrade: (upgrade: Upgrade) => void): Promise<string> {
  const server = createServer().on('upgrade', (...upgrade) => onUpgrade(upgrade));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function member(answer: (channel: ServedChannel<string>) => Promise<unknown>): Promise<string> {
  return listen((upgrade) =>
    Channel.accept(upgrade, [SECRET], (channel: ServedChannel<string>) => serveCalls(channel, () => answer(channel))),
  );
}

function call(url: string, secret = SECRET): Promise<unknown> {
  const channel = new CallChannel(url, [secret], PLAIN_DIAL);
  return channel.call(CALL, undefined).finally(() => channel.retire(0));
}

it('a result keeps the types that JSON would lose', async () => {
  const result = { id: 1n, seen: new Map([['a', undefined]]), bytes: Uint8Array.of(1) };
  expect(await call(await member(async () => result))).toEqual(result);
});

it('a caller with another secret is told so', async () => {
  const answer = vi.fn();
  await expect(call(await member(answer), Buffer.from('another secret of the tests'))).rejects.toMatchObject({
    code: 'wrong-secret',
    outcome: 'not-applied',
  });
  expect(answer).not.toHaveBeenCalled();
});

it('a caller tries each of its secrets, and a member accepts each of its own', async () => {
  const url = await listen((upgrade) =>
    Channel.accept(upgrade, [Buffer.from('a'), SECRET], (channel: ServedChannel<string>) =>
      serveCalls(channel, async () => 'pong'),
    ),
  );
  const others = [Buffer.from('b'), Buffer.from('c')];
  const channel = new CallChannel(url, [...others, SECRET], PLAIN_DIAL);
  expect(await channel.call(CALL, Buffer.alloc(1_000_000)).finally(() => channel.retire(0))).toBe('pong');
  await expect(new CallChannel(url, others, PLAIN_DIAL).call(CALL, undefined)).rejects.toMatchObject({
    code: 'wrong-secret',
  });
});

it('neither side waits for the end of a large frame before the handshake', async () => {
  const beginFrame = (socket: WebSocket): void =>
    socket.on('error', () => undefined).send(Buffer.alloc(2000), { fin: false });
  const accepted = Promise.withResolvers<ServedChannel<string>>();
  const caller = new WebSocket(await listen((upgrade) => Channel.accept(upgrade, [SECRET], accepted.resolve)));
  caller.on('open', () => beginFrame(caller));
  expect(await (await accepted.promise).closed).toBe('the handshake is invalid');

  const url = await listen((upgrade) => new WebSocketServer({ noServer: true }).handleUpgrade(...upgrade, beginFrame));
  await expect(call(url)).rejects.toThrow('the handshake is invalid');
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
  const arrived = Promise.withResolvers<void>();
  const url = await member(() => new Promise(() => arrived.resolve()));
  const channel = new CallChannel(url, [SECRET], PLAIN_DIAL);
  const ended = expect(channel.call(CALL, undefined)).rejects.toMatchObject({
    code: 'unavailable',
    outcome: 'unknown',
  });
  await arrived.promise;
  await channel.retire(10);
  await ended;
});

it.each(['not-applied', 'unknown'] as const)(
  "the member's error keeps its code and the outcome %s",
  async (outcome) => {
    const url = await member(() => Promise.reject(new ClusterError('refused', 'no', { outcome })));
    await expect(call(url)).rejects.toMatchObject({ code: 'refused', message: 'no', outcome });
  },
);

it('the outcome is unknown if the result is too large', async () => {
  const url = await member(async () => Buffer.alloc(16 * 1024 * 1024));
  await expect(call(url)).rejects.toMatchObject({ code: 'too-large', outcome: 'unknown' });
});

/** A connection whose calls the test answers. */
async function heldCalls() {
  const answers: ((result: unknown) => void)[] = [];
  const url = await member(() => new Promise((resolve) => answers.push(resolve)));
  const channel = new CallChannel(url, [SECRET], PLAIN_DIAL);
  onTestFinished(() => channel.retire(0));
  const calls = Promise.all([channel.call(CALL, undefined), channel.call(CALL, undefined)]);
  await expect.poll(() => answers).toHaveLength(2);
  return { channel, answers, calls };
}

it('answers reach their own calls in any order, also on a retired connection', async () => {
  const { channel, answers, calls } = await heldCalls();
  const retired = channel.retire(600_000);
  for (const at of [1, 0]) answers[at]?.(at);
  expect(await calls).toEqual([0, 1]);
  await retired;
});

it('the outcome is unknown if no answer comes in time', async () => {
  const { channel, answers, calls } = await heldCalls();
  for (const answer of answers) answer(null);
  await calls;
  await expect(channel.call({ ...CALL, timeoutMs: 1 }, undefined)).rejects.toMatchObject({
    code: 'timeout',
    outcome: 'unknown',
  });
});

describe('a raw socket', () => {
  const NONCE = Buffer.alloc(32, 1);
  const EMPTY_MESSAGE = Buffer.from('\x02\0\0\0{}');
  const sign = (challenge: Buffer, side = 'caller', secret = SECRET) =>
    createHmac('sha256', secret).update(`understudy channel ${side}`).update(challenge).update(NONCE).digest();

  /** Resolves when the member has sent its challenge. */
  async function dial() {
    const accepted = Promise.withResolvers<Channel<object, object>>();
    const url = await listen((upgrade) => Channel.accept(upgrade, [SECRET], accepted.resolve));
    const socket = new WebSocket(url, { autoPong: false }).on('error', () => undefined);
    onTestFinished(() => socket.terminate());
    const [challenge] = await once(socket, 'message');
    socket.send(NONCE);
    return { socket, challenge: challenge as Buffer, channel: await accepted.promise };
  }

  it.each<[string, boolean, (challenge: Buffer) => Buffer | Promise<Buffer>]>([
    ['the right proof', true, sign],
    ['the proof of another secret', false, (challenge) => sign(challenge, 'caller', Buffer.from('other'))],
    ['the proof of another connection', false, async () => sign((await dial()).challenge)],
    ["a member's proof", false, (challenge) => sign(challenge, 'member')],
    ['an empty proof', false, () => Buffer.alloc(0)],
    ['no proof', false, () => EMPTY_MESSAGE],
  ])('that sends %s is heard: %s', async (_, isHeard, prove) => {
    const { socket, challenge, channel } = await dial();
    const heard = vi.fn();
    let receivedBytes = 0;
    channel.on('message', heard);
    socket.on('message', (frame: Buffer) => {
      receivedBytes += frame.length;
    });
    expect(channel.send({})).toBe(false);
    socket.send(await prove(challenge));
    socket.send(EMPTY_MESSAGE);
    socket.close();
    await once(socket, 'close');
    expect(heard).toHaveBeenCalledTimes(isHeard ? 1 : 0);
    // A stranger must get no HMAC on which it could try guesses.
    expect(receivedBytes).toBe(isHeard ? 32 : 0);
  });

  it('is dropped if it does not finish the handshake', async () => {
    const { channel } = await dial();
    vi.advanceTimersByTime(5000);
    expect(channel.isClosed).toBe(true);
  });

  it('is dropped after two unanswered pings in a row', async () => {
    const { socket, challenge, channel } = await dial();
    socket.send(sign(challenge));
    await channel.opened;
    vi.advanceTimersByTime(10_000);
    socket.pong();
    socket.ping();
    await once(socket, 'pong');
    vi.advanceTimersByTime(10_000);
    expect(channel.isClosed).toBe(false);
    vi.advanceTimersByTime(5000);
    expect(channel.isClosed).toBe(true);
  });

  it('is dropped if it sends an invalid message', async () => {
    const { socket, challenge, channel } = await dial();
    for (const frame of [sign(challenge), 'x']) socket.send(frame);
    expect(await channel.closed).toContain('a message is invalid');
  });
});
