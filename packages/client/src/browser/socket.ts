// The WebSocket of a browser. It cannot present a certificate of its own, hold back the other side, or follow
// redirects.
import type { Socket, SocketDeps, SocketOptions } from '../connections/socket.js';

/** The part that is used here: Node's types do not include it. */
interface WebSocketLike {
  binaryType: string;
  readonly readyState: number;
  readonly bufferedAmount: number;
  onopen: (() => void) | null;
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  onclose: ((event: { readonly reason: string }) => void) | null;
  send(frame: Uint8Array): void;
  close(): void;
}

declare const WebSocket: new (url: string, protocol: string) => WebSocketLike;

const OPEN = 1;
const SENT_CHECK_MS = 10;

export function openSocket({ endpoint, protocol, events }: SocketDeps, { dialTimeoutMs }: SocketOptions): Socket {
  const socket = new WebSocket(endpoint.url, protocol);
  socket.binaryType = 'arraybuffer';
  const end = (text: string): void => {
    clearTimeout(timer);
    events.closed({ error: new Error(`${endpoint.name} ${text}`) });
  };
  const timer = setTimeout(() => {
    end(`has not answered within ${dialTimeoutMs} ms`);
    socket.close();
  }, dialTimeoutMs);
  socket.onopen = () => {
    clearTimeout(timer);
    events.opened();
  };
  socket.onmessage = ({ data }) => events.message(data instanceof ArrayBuffer ? new Uint8Array(data) : undefined);
  // A browser does not report why a handshake failed.
  socket.onclose = ({ reason }) => end(reason === '' ? 'closed or refused the connection' : `closed: ${reason}`);
  // A browser does not report when bytes were sent.
  const whenSent = (sent: () => void): void => {
    if (socket.bufferedAmount === 0 || socket.readyState !== OPEN) sent();
    else setTimeout(whenSent, SENT_CHECK_MS, sent);
  };
  return {
    get isOpen() {
      return socket.readyState === OPEN;
    },
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
    bytesRead: undefined,
    send: (frame, sent) => {
      socket.send(frame);
      queueMicrotask(() => whenSent(sent));
    },
    terminate: () => socket.close(),
  };
}
