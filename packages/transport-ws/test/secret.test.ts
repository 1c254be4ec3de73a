import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { encodeGreeting, encodeRefusal } from '../src/handshake-codec.js';
import { HandshakeSigner, newChallenge } from '../src/handshake-signer.js';
import { bytes, closeMembers, eventually, introduce, type Member, member, pair, text } from './cluster.js';
import { greeting, RawPeer, RawServer } from './raw-peer.js';

const secret = 'known to the members only';

afterEach(closeMembers);

function sendSnapshot(from: Member, to: Member): Promise<void> {
  async function* chunks() {
    yield bytes('state');
  }
  return from.transport.sendSnapshot(to.id, bytes('header'), chunks(), new AbortController().signal);
}

function spies() {
  return { admit: vi.fn(() => ({ ok: true }) as const), logger: { info: vi.fn(), warn: vi.fn() } };
}

test('members with the same secret, as text or bytes, exchange frames and snapshots', async () => {
  const [one, two] = await pair({ options: { secret } }, { options: { secret: bytes(secret) } });
  const received: string[] = [];
  two.recorder.receive = async (_from, _header, chunks) => {
    for await (const chunk of chunks) received.push(text(chunk));
  };
  one.transport.send(2, 'bulk', bytes('entry'));
  await sendSnapshot(one, two);
  await two.recorder.until(() => two.recorder.frames.length === 1);
  expect(received).toEqual(['state']);
});

test.each([
  ['the secrets differ', { secret }, { secret: 'another' }],
  ['two lists have no secret in common', { secret, otherSecrets: ['a'] }, { secret: 'b', otherSecrets: ['c'] }],
  ['only the dialler has a secret', { secret }, {}],
  ['only the responder has a secret', {}, { secret }],
])('no stream opens if %s, and both sides say why', async (_title, ofDialler, ofResponder) => {
  const [dialler, responder] = [spies(), spies()];
  const one = await member(1, { options: ofDialler, deps: dialler });
  const two = await member(2, { options: ofResponder, deps: responder });
  two.transport.setPeers([{ id: 1, urls: [] }]);
  one.transport.setPeers([two.address]);
  await expect(sendSnapshot(one, two)).rejects.toMatchObject({ code: 'refused', refusal: 'wrong-secret' });
  await eventually(() => one.transport.peerDetails(2)?.fault !== null && responder.logger.warn.mock.calls.length > 0);
  expect(one.transport.peerDetails(2)?.fault?.cause).toContain('secret');
  for (const { admit, logger } of [dialler, responder]) {
    expect(admit).not.toHaveBeenCalled();
    expect(logger.warn).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ code: 'wrong-secret' }));
  }
  expect([...one.recorder.seen, ...two.recorder.seen]).toEqual([]);
});

test('without a logger, a wrong secret is a process warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  introduce(await member(1, { options: { secret } }), await member(2));
  await eventually(() => warn.mock.calls.length > 0, 5_000);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('secret'), {
    detail: expect.stringContaining('wrong-secret'),
  });
});

test('a signed hello is valid on its own connection only', async () => {
  const one = await member(1, { options: { secret }, deps: spies() });
  one.transport.setPeers([{ id: 2, urls: [] }]);
  const [first, second] = [await new RawPeer(one).opened(), await new RawPeer(one).opened()];
  const challenge = newChallenge();
  const signer = new HandshakeSigner(bytes(secret), 'dialler', challenge, await first.message(0));
  for (const raw of [first, second]) {
    raw.send(challenge);
    raw.send(signer.sign(encodeGreeting('hello', greeting())));
  }
  expect(signer.verify(await first.message(1))).not.toBeNull();
  expect(await second.closed()).toBe(4007);
  expect(second.messages).toHaveLength(1);
});

test('a signature covers the message and the role of its sender', () => {
  const challenge = newChallenge();
  const dialler = new HandshakeSigner(bytes(secret), 'dialler', challenge, challenge);
  const responder = new HandshakeSigner(bytes(secret), 'responder', challenge, challenge);
  const signed = dialler.sign(Buffer.from('hello'));
  expect(responder.verify(signed)).toEqual(Buffer.from('hello'));
  expect(dialler.verify(signed)).toBeNull();
  expect(responder.verify(signed.subarray(1))).toBeNull();
});

test('a listener without the secret does not learn it, and its refusal is not believed', async () => {
  const server = new RawServer();
  onTestFinished(() => server.close());
  const one = await member(1, { options: { secret }, deps: spies() });
  one.transport.setPeers([{ id: 2, urls: [await server.listen()] }]);
  await eventually(() => server.connections.length > 0);
  const [connection] = server.connections;
  connection?.ws.send(newChallenge());
  connection?.ws.send(encodeRefusal('removed', 9));
  await eventually(() => connection?.closed === true);
  expect(connection?.messages.map((message) => message.includes(secret))).toEqual([false, false]);
  expect(one.recorder.seen).toEqual([]);
});

test.each([[''], [new Uint8Array()], [undefined], [null], [7]])('%o is refused as a secret', async (value) => {
  await expect(member(1, { options: { secret: value as string } })).rejects.toMatchObject({ code: 'invalid-options' });
});

test.each([
  ['the dialler', { secret: 'next', otherSecrets: [secret] }, { secret }],
  ['the responder', { secret }, { secret: 'next', otherSecrets: [secret] }],
  ['each side', { secret: 'a', otherSecrets: ['b', secret] }, { secret: 'c', otherSecrets: [secret] }],
])('one common secret is enough if %s has several', async (_title, ofDialler, ofResponder) => {
  const [one, two] = await pair({ options: ofDialler, deps: spies() }, { options: ofResponder, deps: spies() });
  const received: string[] = [];
  two.recorder.receive = async (_from, _header, chunks) => {
    for await (const chunk of chunks) received.push(text(chunk));
  };
  await sendSnapshot(one, two);
  expect(received).toEqual(['state']);
});
