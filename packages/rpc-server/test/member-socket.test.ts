import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { dialSocket, resetConnection } from '../src/proxy/member-socket.js';
import { certificateMaker } from '../src/tls/certificate-maker.js';

it.each(['http', 'https'])('a connection by %s is reset, so the kernel sends nothing later', async (scheme) => {
  const { cert, key } = (await certificateMaker())({
    hosts: ['127.0.0.1'],
    usages: ['ca', 'server'],
    lifetimeMs: 60_000,
  });
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const target = new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const opened = new Promise<Socket>((resolve) => dialSocket(target, { ca: cert }, {}, resolve));
  const [accepted] = (await once(server, 'connection')) as [Socket];
  const atMember = scheme === 'http' ? accepted : new TLSSocket(accepted, { isServer: true, cert, key });
  const socket = await opened;
  // An answer shows that nothing is unread, which would make any close a reset.
  socket.write('request');
  await once(atMember, 'data');
  atMember.write('answer');
  await once(socket, 'data');

  const closed = once(socket, 'close');
  resetConnection(socket);
  await expect(once(atMember, 'end')).rejects.toMatchObject({ code: 'ECONNRESET' });
  await closed;
});

it("a connection over the owner's unix socket is closed", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'member-socket-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'socket');
  const server = createServer((accepted) => accepted.resume());
  await once(server.listen(path), 'listening');
  onTestFinished(() => void server.close());
  const options = { connect: () => connect(path) };
  const socket = await new Promise<Socket>((resolve) => dialSocket(new URL('http://n1'), undefined, options, resolve));
  resetConnection(socket);
  expect(socket.destroyed).toBe(true);
});
