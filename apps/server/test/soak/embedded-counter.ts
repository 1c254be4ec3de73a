/**
 * One of three members of a counter that is built on raft-node, behind HTTP: `POST /` adds one, `GET /` reads.
 * Arguments: its id, its directory, its HTTP port, and the peer URL of each member.
 */
import { createServer } from 'node:http';
import { join } from 'node:path';
import { FileStateMachine, RaftNode, type RaftNodeError } from '@understudy/raft-node';
import { WsTransport } from '@understudy/transport-ws';
import { WalLevel } from '@understudy/wal-level';
import { SoakedProgram } from './soaked-program.js';

const [idText = '', directory = '', port = '', ...urls] = process.argv.slice(2);
const id = Number(idText);
const program = new SoakedProgram();
let count = 0;
const stateMachine = await FileStateMachine.open(
  {
    apply: () => ++count,
    serialize: () => Buffer.from(String(count)),
    restore: (bytes) => (count = Number(Buffer.from(bytes).toString())),
  },
  { directory: join(directory, 'state') },
);
const log = await WalLevel.open({ directory: join(directory, 'log') }, { identity: { memberId: id, clusterId: 1 } });
const transport = new WsTransport({ identity: log.identity, admit: () => ({ ok: true }) }, { authentication: 'none' });
const peers = createServer();
peers.on('upgrade', (request, socket, head) => transport.handleUpgrade(request, socket, head) || socket.destroy());
await new Promise<void>((resolve) => peers.listen(Number(new URL(urls[id - 1] ?? '').port), '127.0.0.1', resolve));
const members = urls.map((url, position) => ({ id: position + 1, urls: [url] }));
const node = await RaftNode.start({ log, transport, stateMachine }, { id, bootstrap: { members }, flushEntries: 500 });
node.setPeerAddresses(members);
node.on('fatal', (error) => program.fault(`fatal: ${error.message}`));

const door = createServer(async (request, response) => {
  try {
    const value = request.method === 'POST' ? await node.propose(Uint8Array.of(1)) : await readCount();
    response.end(String(value));
  } catch (error) {
    const { outcome, message } = error as RaftNodeError;
    response.writeHead(outcome === 'unknown' ? 504 : 503).end(message);
  }
});
async function readCount(): Promise<number> {
  await node.readBarrier();
  return count;
}
await new Promise<void>((resolve) => door.listen(Number(port), '127.0.0.1', resolve));
program.ready();
await program.whenFinishing();
door.close();
door.closeAllConnections();
await program.settles('stop', node.stop());
peers.close();
peers.closeAllConnections();
program.done();
