/** The connection from a standby to the client port of a member, and what the owner of the standby may add to it. */
import { connect as connectTcp, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { chargeAhead } from '@understudy/protocol/internal';
import type { DescriptorReserve } from '../http/descriptor-reserve.js';
import { enableTcpKeepAlive } from '../http/tcp-keep-alive.js';
import { shortenWrites } from '../memory/short-writes.js';
import type { CertificateRelay } from '../tls/certificate-relay.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialDeadline } from './dial-deadline.js';

/** A member that has not answered a dial by then counts as gone. */
export const DIAL_TIMEOUT_MS = 2000;
/** The timeout during an outage, so that a client gets the reason before its own dial times out. */
const OUTAGE_DIAL_TIMEOUT_MS = 750;
/** What a connection with TLS writes at a time, and keeps as a buffer. */
const TLS_PIECE_BYTES = 64 * 1024;
/** The CPU time that opening a connection takes in later turns, without and with TLS. */
const OPEN_MS = 0.5;
const OPEN_TLS_MS = 4;

export interface ForwardOptions {
  /** The registration of the standby, which the member gets with each call: see `Call.forwardedBy`. */
  readonly standby?: () => string;
  /** The reason, if no member is expected to answer. Clients get it when the attempt to forward fails. */
  readonly outage?: () => string | null;
  /**
   * Decides whether a new connection may carry calls. `identity` is what the other side has shown on that connection;
   * undefined if it shows none. Nothing of a client is sent before this resolves with true. Default: no verification.
   */
  readonly verify?: ((target: URL, identity: string | undefined) => Promise<boolean>) | undefined;
  /** Sends the certificate of a gRPC or native client to the member. Default: only tokens are forwarded. */
  readonly relay?: CertificateRelay | undefined;
  /** The reserve that guards the port. A forwarded client takes a second descriptor, which it then guards too. */
  readonly reserve?: DescriptorReserve | undefined;
  /** Node's by default. */
  readonly lookup?: LookupFunction | undefined;
  /** Opens the connections to members with http URLs, in place of `net.connect`. */
  readonly connect?: ((options: object) => Socket) | undefined;
  /** Called with each connection to a member. If it is destroyed, its calls fail; those not sent yet try the next member. */
  readonly onConnection?: (
    target: URL,
    connection: { destroy(): unknown; once(event: 'close', listener: () => void): unknown },
  ) => void;
}

/** What a client is told if no member answers. */
export function whyNotForwarded({ outage }: ForwardOptions): string {
  return outage?.() ?? 'no member of the cluster accepts a connection';
}

/** The value of `FORWARDED_HEADER`. */
export function markOf({ standby }: ForwardOptions): string {
  return standby?.() ?? '1';
}

/** The TCP connection under each socket that was dialled. Node can reset neither TLS nor what `connect` may return. */
const tcpOf = new WeakMap<object, Socket>();

/**
 * Calls `onOpen` with the socket that carries the data. The returned `tcp` closes with it, and is destroyed unless
 * `answered` is called in time. A connection alone is no answer: the kernel accepts it for a process that stands still.
 */
export function dialSocket(
  target: URL,
  tls: (Partial<DialTls> & { readonly ALPNProtocols?: string[] }) | undefined,
  { lookup, connect, onConnection, outage, reserve }: ForwardOptions,
  onOpen: (socket: Socket) => void,
): { readonly tcp: Socket; answered(): void } {
  const secure = target.protocol === 'https:';
  const host = target.hostname.replace(/^\[|\]$/g, '');
  const timeoutMs = outage?.() ? OUTAGE_DIAL_TIMEOUT_MS : DIAL_TIMEOUT_MS;
  const deadline = dialDeadline(timeoutMs, () => tcp.destroy(), lookup);
  const address = { host, port: Number(target.port || (secure ? 443 : 80)), lookup: deadline.lookup };
  const isOwnDial = secure || connect === undefined;
  const tcp = isOwnDial ? connectTcp(address) : connect(address);
  chargeAhead(secure ? OPEN_TLS_MS : OPEN_MS);
  tcp.setNoDelay(true);
  enableTcpKeepAlive(tcp);
  reserve?.protectDial(tcp);
  // An error is followed by 'close'.
  tcp.on('error', () => undefined).once('close', deadline.cancel);
  const use = (socket: Socket, openEvent: string): void => {
    if (isOwnDial) tcpOf.set(socket, tcp);
    socket.once(openEvent, () => socket.destroyed || onOpen(socket));
    onConnection?.(target, socket);
  };
  const startTls = (): void => {
    if (tcp.destroyed) return;
    const socket = connectTls({ ...tls, host, socket: tcp, ...(isIP(host) === 0 ? { servername: host } : {}) });
    shortenWrites(socket, () => TLS_PIECE_BYTES);
    use(
      socket.on('error', () => undefined),
      'secureConnect',
    );
  };
  if (secure) tcp.once('connect', startTls);
  else use(tcp, 'connect');
  return { tcp, answered: deadline.cancel };
}

/**
 * Ends a connection of `dialSocket` to a member that does not answer, and discards what the member has not received.
 * After a plain close, the kernel would deliver those requests when the member returns, although their callers were
 * told of a failure and have gone on. A late unlock then releases the caller's next lock.
 */
export function resetConnection(connection: { destroy(): unknown; readonly writableEnded?: boolean }): void {
  const tcp = tcpOf.get(connection);
  // Node resets neither a connection that is not open yet, nor one that is being shut down.
  if (tcp !== undefined && !tcp.connecting && !tcp.destroyed && !connection.writableEnded) tcp.resetAndDestroy();
  else connection.destroy();
}
