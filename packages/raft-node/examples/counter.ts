import { createServer } from 'node:http';
import { join } from 'node:path';
import { FileStateMachine, RaftNode } from '@understudy/raft-node';
import { PinnedTransport } from '@understudy/transport-ws';
import { WalLevel } from '@understudy/wal-level';

/** Member i listens on the i-th of `urls`; a removed member's is ''. `joins` is for one that is added later. */
export async function startCounter(id: number, urls: string[], directory: string, secret: string, joins = false) {
  let count = 0;
  const stateMachine = await FileStateMachine.open(
    {
      apply: ({ data }) => (count += data[0] ?? 0),
      serialize: () => Buffer.from(String(count)),
      restore: (bytes) => (count = Number(Buffer.from(bytes).toString())),
    },
    { directory: join(directory, 'state') },
  );
  const log = await WalLevel.open({ directory: join(directory, 'log') }, { identity: { memberId: id, clusterId: 1 } });
  const members = urls.flatMap((url, position) => (url === '' ? [] : { id: position + 1, urls: [url] }));
  const origin = joins ? {} : { bootstrap: { members } };
  const transport = new PinnedTransport({ log }, { file: join(directory, 'peers'), secret, ...origin });
  const server = createServer();
  server.on('upgrade', (request, socket, head) => transport.handleUpgrade(request, socket, head) || socket.destroy());
  await new Promise<void>((resolve) => server.listen(Number(new URL(urls[id - 1] ?? '').port), '127.0.0.1', resolve));

  const node = await RaftNode.start({ log, transport, stateMachine }, { id, ...origin });
  node.on('fatal', (error) => {
    throw error; // ends the process
  });
  node.setPeerAddresses(members);
  return {
    node,
    add: (amount: number) => node.propose(Uint8Array.of(amount)),
    read: () => node.readBarrier().then(() => count),
    stop: () => node.stop({ handOver: true }).then(() => server.close()),
  };
}
