/**
 * Every use of Node's private fields. Any release of Node may remove one, so each function logs a warning if its field is
 * missing. A missing field must never make a server trust a client that it would otherwise refuse.
 */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Logger } from '../calls/logger.js';

/** The missing fields that each logger has been told about. */
const reported = new WeakMap<Logger, Set<string>>();

/** The socket's file descriptor; -1 if it has none, or if Node does not reveal it. */
export function descriptorOf(socket: Socket, logger: Logger): number {
  const descriptor = (socket as { _handle?: { fd?: unknown } | null })._handle?.fd;
  if (typeof descriptor === 'number') return descriptor;
  // A server may also be handed an in-memory stream, or a socket that is already closed.
  if (socket instanceof Socket && !socket.destroyed) {
    warnOnce(logger, '_handle.fd', 'connections can use up the file descriptors that the database needs');
  }
  return -1;
}

/** The bytes of the running write that the kernel has not taken yet; 0 if Node does not reveal them. */
export function writeQueueOf(socket: Duplex, logger: Logger | undefined): number {
  const bytes = (socket as { _handle?: { writeQueueSize?: unknown } | null })._handle?.writeQueueSize;
  if (typeof bytes === 'number') return bytes;
  if (logger !== undefined && socket instanceof Socket && !socket.destroyed) {
    warnOnce(logger, '_handle.writeQueueSize', 'a client that slowly reads one long message can be taken for stalled');
  }
  return 0;
}

interface Reader {
  readonly reading?: boolean;
  readonly readStart?: () => void;
  readonly readStop?: () => void;
}

/**
 * Stops or continues the reads from the kernel, unless Node has stopped them itself. `pause` would not do: Node then goes
 * on reading until its own buffer is full.
 */
export function setReading(socket: Duplex, isReading: boolean, logger: Logger | undefined): void {
  const handle = (socket as { _handle?: Reader | null })._handle;
  if (typeof handle?.readStart === 'function' && typeof handle.readStop === 'function') {
    if (handle.reading === true) handle[isReading ? 'readStart' : 'readStop']?.();
  } else if (logger !== undefined && socket instanceof Socket && !socket.destroyed) {
    warnOnce(logger, '_handle.readStop', 'thousands of simultaneous clients can delay heartbeats');
  }
}

/**
 * Makes a TLS server trust an intermediate CA without its root. Node has the option `allowPartialTrustChain`, but its
 * servers ignore it. This fails closed: without the field, Node refuses every chain that does not end in a trusted root.
 */
export function allowPartialTrustChain(server: object, logger: Logger): void {
  const context = (server as { _sharedCreds?: { context?: { setAllowPartialTrustChain?: unknown } } })._sharedCreds
    ?.context;
  if (typeof context?.setAllowPartialTrustChain === 'function') {
    context.setAllowPartialTrustChain();
  } else {
    const consequence = 'a client certificate is refused unless its root CA is in the trusted CA file';
    warnOnce(logger, '_sharedCreds.context.setAllowPartialTrustChain', consequence);
  }
}

function warnOnce(logger: Logger, field: string, consequence: string): void {
  const fields = reported.get(logger) ?? new Set();
  if (fields.has(field)) return;
  reported.set(logger, fields.add(field));
  logger.warn({ field, node: process.version }, `this version of Node lacks a private field: ${consequence}`);
}
