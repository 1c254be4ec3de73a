import { randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { WsTransport } from '@understudy/transport-ws';

const secret = randomBytes(32);

async function startMember(id: number, peerId: number) {
  const transport = new WsTransport(
    {
      identity: { clusterId: 1, memberId: id, directoryId: `disk-${id}`, bootCount: 1 },
      // You decide which of those that have the secret may connect.
      admit: ({ memberId }) => (memberId === peerId ? { ok: true } : { ok: false, reason: 'unknown-member' }),
    },
    { secret },
  );
  const inbox = new EventEmitter();
  transport.start({
    onConnected(peer, lane) {
      if (lane === 'control') transport.send(peer, lane, Buffer.from(`hello from member ${id}`));
    },
    onFrame: (_from, _lane, frame) => inbox.emit('text', Buffer.from(frame).toString()),
    onDisconnected: () => undefined,
    onPeerDead: () => undefined,
    onSnapshot: () => Promise.reject(new Error('this example takes no snapshots')),
  });

  // The transport takes its connections from your HTTP server.
  const server = createServer((_request, response) => response.writeHead(404).end());
  server.on('upgrade', (request, socket, head) => {
    if (!transport.handleUpgrade(request, socket, head)) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { transport, server, url, greeting: once(inbox, 'text') };
}

const one = await startMember(1, 2);
const two = await startMember(2, 1);
one.transport.setPeers([{ id: 2, urls: [two.url] }]);
two.transport.setPeers([{ id: 1, urls: [one.url] }]);

console.log(`member 1 received "${await one.greeting}"`);
console.log(`member 2 received "${await two.greeting}"`);

for (const { transport, server } of [one, two]) {
  await transport.stop();
  server.close();
}
