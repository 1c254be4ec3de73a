// @ts-check
/**
 * Preloaded into a member: counts what the kernel cannot tell apart, and sends the totals to whoever connects to the Unix
 * socket COUNTS_SOCKET. It is JavaScript because a TypeScript loader would add its own work to the counts.
 */
import { createHook } from 'node:async_hooks';
import { createServer, Socket } from 'node:net';

export const totals = { handoffs: 0, timers: 0, peerMessages: 0 };

/** @type {Set<number>} */
const timers = new Set();
createHook({
  init(id, type) {
    if (type === 'Timeout') timers.add(id);
    else if (/^FSREQ|classic_level/.test(type)) totals.handoffs++;
  },
  before(id) {
    if (timers.has(id)) totals.timers++;
  },
}).enable();

/** @type {Set<number | undefined>} */
const peerPorts = new Set(process.env['COUNTS_PEER_PORTS']?.split(',').map(Number));
for (const name of ['_write', '_writev']) {
  const counting = new Proxy(Reflect.get(Socket.prototype, name), {
    apply(write, /** @type {Socket} */ socket, args) {
      if (peerPorts.has(socket.localPort) || peerPorts.has(socket.remotePort)) totals.peerMessages++;
      return Reflect.apply(write, socket, args);
    },
  });
  Reflect.set(Socket.prototype, name, counting);
}

createServer((socket) => socket.end(JSON.stringify(totals)))
  .listen(process.env['COUNTS_SOCKET'])
  .unref();
