/**
 * Forwards a WebSocket from a standby to a member: the client's handshake, and then the bytes of both directions,
 * unchanged. A standby that stops inserts one message of its own, which asks a native client to reconnect.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { FrameWriter } from '@understudy/protocol';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import { WebSocketBoundary } from '../http/websocket-boundary.js';
import { GOODBYE, isNativeUpgrade } from '../http/websocket-server.js';
import { CallAccount } from '../memory/call-account.js';
import { memoryOf } from '../memory/client-memory.js';
import { CONNECTION_BYTES } from '../memory/costs.js';
import { CHAIN_HEADER } from '../tls/certificate-relay.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialForClient } from './client-dial.js';
import { forwardedHeaders } from './forward-http.js';
import { type ForwardOptions, whyNotForwarded } from './member-socket.js';
import { countWhilePaused } from './paused-pipe.js';
import type { DialEnd, Dialling } from './staggered-dial.js';
import { dialVerified } from './verified-dial.js';

const FINAL_BINARY_FRAME = 0x82;
/** The longest payload whose length fits into the first two bytes of a frame. */
const SHORT_PAYLOAD_BYTES = 125;

export interface ForwardedSocket {
  /** Asks a native client to send no new calls. */
  drain(): void;
  close(): void;
}

/** Takes the first of the targets that answers the handshake; no call has been sent before. */
export function forwardUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  targets: readonly URL[],
  tls: DialTls | undefined,
  options: ForwardOptions = {},
): ForwardedSocket {
  const boundary = new WebSocketBoundary();
  let owesGoaway = false;
  const sendGoawayIfDue = (): void => {
    if (!owesGoaway || !boundary.isAfterMessage) return;
    owesGoaway = false;
    sendGoaway(socket);
  };
  const passed = (chunk: Buffer): void => {
    boundary.push(chunk);
    sendGoawayIfDue();
  };
  const pipe = {
    drain(): void {
      owesGoaway = isNativeUpgrade(request);
      sendGoawayIfDue();
    },
    close: () => socket.destroy(),
  };
  if (socket.destroyed) return pipe;
  const memory = new CallAccount(memoryOf(socket));
  const { connection } = memory;
  socket.once('close', () => memory.release());
  const refuse = (text: string): void => closeWith(socket, rawHttpResponse('503 Service Unavailable', text));
  // For the connection to the member.
  if (connection.isSurplus || !memory.keep(CONNECTION_BYTES)) {
    refuse(memory.refusal().text);
    return pipe;
  }
  // The frames are not read here, and the calls may have a token. So even a member that ignores the certificate gets them.
  const caller = isNativeUpgrade(request) ? options.relay?.callerOf(socket) : undefined;
  const dial = (target: URL, end: DialEnd): Dialling => {
    const verified = (onward: Socket, answered: () => void): void => {
      onward.once('close', end.failed);
      onward.once('data', (first: Buffer) => {
        answered();
        end.answered();
        onward.once('close', () => socket.destroy());
        socket.write(first);
        onward.write(head);
        socket.pipe(onward).pipe(socket);
        countWhilePaused(socket, connection);
        countWhilePaused(onward, connection);
        const { pace } = connection.budget;
        pace.add(onward);
        for (const source of [socket, onward]) source.on('data', () => pace.received());
        onward.on('data', () => connection.measure());
        passed(first);
        onward.on('data', passed);
      });
      onward.write(handshake(request, target, options, caller?.headerFor(onward)));
    };
    return dialVerified(target, tls, options, { verified, failed: end.failed });
  };
  socket.on('error', () => socket.destroy());
  const dialling = dialForClient(connection, targets, dial, (failure) =>
    refuse(failure === 'no-memory' ? memory.refusal().text : whyNotForwarded(options)),
  );
  socket.once('close', dialling.destroy);
  return pipe;
}

function sendGoaway(socket: Duplex): void {
  const writer = new FrameWriter(SHORT_PAYLOAD_BYTES);
  writer.goaway(GOODBYE);
  writer.flush((frame) => socket.write(Uint8Array.of(FINAL_BINARY_FRAME, frame.length, ...frame)));
}

function handshake(request: IncomingMessage, target: URL, options: ForwardOptions, chain: string | undefined): string {
  const headers = {
    ...forwardedHeaders(request, target, options),
    ...(chain !== undefined && { [CHAIN_HEADER]: chain }),
    connection: 'Upgrade',
    upgrade: 'websocket',
  };
  const lines = Object.entries(headers).flatMap(([name, value]) => [value].flat().map((one) => `${name}: ${one}`));
  return `${request.method} ${request.url} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`;
}
