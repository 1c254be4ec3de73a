/**
 * Lets an early answer reach a client that is still sending its request (RFC 9112, section 9.6).
 *
 * After the last answer on a connection, Node's server calls the socket's `destroySoon`. If more of the request arrives,
 * the system resets the connection. The client's write then fails, often before the client has read the answer.
 */
import type { RequestListener, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** Many clients read only after they have sent the whole body. */
const LINGER_MS = 30_000;

export function withLingeringClose(listener: RequestListener): RequestListener {
  return (request, response) => {
    // A request behind the last answer must not run, because its client could not learn the outcome.
    if (request.socket.writableEnded) {
      request.socket.destroy();
      return;
    }
    // This precedes Node's own listener, which closes the connection.
    response.prependListener('finish', lingerIfEarly);
    listener(request, response);
  };
}

function lingerIfEarly(this: ServerResponse): void {
  if (!this.req.complete && this.socket !== null) this.socket.destroySoon = linger;
}

/** Ends only the server's side. The rest of the body is discarded until the client closes, or the time is over. */
function linger(this: Socket): void {
  if (!this.writable) return;
  const cut = setTimeout(() => this.destroy(), LINGER_MS);
  this.once('close', () => clearTimeout(cut)).end();
}
