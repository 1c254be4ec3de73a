import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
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
