/**
 * Tells a browser from a gRPC client on a new HTTP/2 connection. A browser sends its request at once. A gRPC client waits
 * for the server's settings, and from then on gives this address its share of the calls, also if every one of them fails.
 */
import type { Socket } from 'node:net';
import { closeWith } from '../http/closing-response.js';
import { FRAME_HEADER_BYTES, FrameType, MAX_FRAME_BYTES, PREFACE } from '../http2/http2-frames.js';

const WAIT_MS = 1000;

/**
 * Sends nothing. Calls `then`, with all bytes unread again, if a request begins in time; otherwise closes the socket.
 * Until then, `waiting` has a function that ends the wait and calls `then` at once.
 */
export function awaitFirstRequest(socket: Socket, waiting: Set<() => void>, then: () => void): void {
  let bytes = Buffer.alloc(0);
  const stop = (): void => {
    clearTimeout(timer);
    waiting.delete(proceed);
    socket.removeListener('data', onData).removeListener('close', stop);
  };
  const giveUp = (): void => {
    stop();
    closeWith(socket);
  };
  const proceed = (): void => {
    stop();
    socket.pause().unshift(bytes);
    then();
  };
  const onData = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    if (hasRequest(bytes)) proceed();
    else if (bytes.length > MAX_FRAME_BYTES) giveUp();
  };
  const timer = setTimeout(giveUp, WAIT_MS);
  waiting.add(proceed);
  socket.on('data', onData).on('close', stop).resume();
}

function hasRequest(bytes: Buffer): boolean {
  let at = PREFACE.length;
  while (at + FRAME_HEADER_BYTES <= bytes.length) {
    if (bytes[at + 3] === FrameType.HEADERS) return true;
    at += FRAME_HEADER_BYTES + bytes.readUIntBE(at, 3);
  }
  return false;
}
