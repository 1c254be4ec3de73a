/** Connects a plain HTTP request and its response to the memory budget, over HTTP/1.1 and HTTP/2. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { CallAccount } from '../memory/call-account.js';
import { memoryOf } from '../memory/client-memory.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';

/** Node's objects for a request and its response. */
const EXCHANGE_BYTES = 4 * 1024;

/** The pipelined responses of each socket that wait for an earlier one, with the bytes that they have buffered. */
const pipelined = new WeakMap<Socket, Map<ServerResponse, number>>();

/** A request over HTTP/2 has no socket, and names its connection itself. */
type Request = IncomingMessage & { readonly memory?: ConnectionMemory | null };

/** The account is abandoned when the response closes. Its owner must release it. */
export function accountOf(request: Request, response: ServerResponse): CallAccount {
  const account = new CallAccount(request.memory ?? memoryOf(request.socket));
  if (response.socket === null) awaitTurn(request.socket, response, account.connection);
  response.once('close', () => account.abandon());
  return account;
}

/** What a request holds before its body. */
export function headBytes({ headers, url = '' }: IncomingMessage): number {
  let bytes = EXCHANGE_BYTES + url.length;
  for (const name in headers) bytes += name.length + (headers[name]?.length ?? 0);
  return bytes;
}

/** To be called after a write to the response. */
export function countUnsent(response: ServerResponse, { connection }: CallAccount): void {
  const waiting = response.socket === null ? pipelined.get(response.req.socket) : undefined;
  const counted = waiting?.get(response);
  if (counted === undefined) {
    // Node passes the chunks of a response to its socket at the end of the tick.
    process.nextTick(() => connection.measure());
    return;
  }
  waiting?.set(response, response.writableLength);
  connection.queue(response.writableLength - counted);
}

function awaitTurn(socket: Socket, response: ServerResponse, connection: ConnectionMemory): void {
  const known = pipelined.get(socket);
  const waiting = known ?? new Map<ServerResponse, number>();
  if (known === undefined) {
    pipelined.set(socket, waiting);
    // Node does not close a response that never had the socket.
    socket.once('close', () => {
      for (const lost of waiting.keys()) lost.destroy().emit('close');
    });
  }
  waiting.set(response, 0);
  response.once('socket', () => {
    const counted = waiting.get(response) ?? 0;
    waiting.delete(response);
    // Node moves the bytes to the socket after this event.
    process.nextTick(() => connection.queue(-counted));
  });
}
