/** One connection of native RPC from this machine to a member: a WebSocket, and the session on it. It is dialled once. */
import type { Socket } from 'node:net';
import type { Dial } from '@understudy/cluster/internal/peers';
import { ClientSession, SUBPROTOCOL } from '@understudy/protocol';
import {
  type CallerCertificate,
  CHAIN_HEADER,
  connectVerified,
  dialDeadline,
  type ForwardOptions,
} from '@understudy/rpc-server';
import { resetConnection } from '@understudy/rpc-server/internal';
import { type ClientOptions, WebSocket } from 'ws';
import { verifiedBy } from './dial.js';

const DIAL_TIMEOUT_MS = 2000;
const SEND_OPTIONS = { binary: true, compress: false } as const;

export interface RpcSocketOptions {
  /** The size of the largest frame that is read. */
  readonly maxFrameBytes: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Checks the other side before the WebSocket is opened; only for client ports. */
  readonly verify?: ForwardOptions['verify'];
  /** The certificate of the client whose calls are forwarded. It needs `verify`. */
  readonly caller?: CallerCertificate | undefined;
}

export class RpcSocket {
  readonly session: ClientSession;
  readonly #socket: WebSocket;
  #heldFlush: (() => void) | null = null;
  #settleOpened: (opened: boolean) => void = () => undefined;
  /** True when the member has sent its hello; false if the connection ended before. */
  readonly opened = new Promise<boolean>((resolve) => {
    this.#settleOpened = resolve;
  });
  #settleClosed: (reason: string) => void = () => undefined;
  /** Resolves with the reason. */
  readonly closed = new Promise<string>((resolve) => {
    this.#settleClosed = resolve;
  });
  /** Null until the member has accepted the connection. */
  #line: Socket | null = null;
  #frames = 0;

  /** `url` is http or https. */
  constructor(
    url: string,
    { connect, tls, lookup }: Dial,
    { maxFrameBytes, headers = {}, verify, caller }: RpcSocketOptions,
  ) {
    const deadline = dialDeadline(DIAL_TIMEOUT_MS, () => this.close(`${new URL(url).origin} does not answer`), lookup);
    void this.opened.then(deadline.cancel);
    const verified = (_: unknown, done: Parameters<typeof connectVerified>[3]): void =>
      connectVerified(new URL(url), tls, verifiedBy(verify, { tls, connect, lookup: deadline.lookup }), done);
    const open = verify === undefined ? connect : verified;
    const socket = new WebSocket(url.replace(/^http/, 'ws'), SUBPROTOCOL, {
      // The types of `ws` have another `checkServerIdentity` than Node, which is the one that calls it.
      ...(tls as ClientOptions | undefined),
      // The cast is sound: `ws` takes any duplex stream, also by Node's callback.
      ...(open === undefined ? {} : { createConnection: open as ClientOptions['createConnection'] }),
      headers,
      ...(caller && {
        finishRequest: (request) =>
          request.once('socket', (line) => request.setHeader(CHAIN_HEADER, caller.headerFor(line)).end()),
      }),
      perMessageDeflate: false,
      maxPayload: maxFrameBytes,
      ...{ lookup: deadline.lookup },
    });
    this.#socket = socket;
    this.session = new ClientSession(
      {
        transport: {
          send: (frame) => socket.send(frame, SEND_OPTIONS, () => this.session.drained()),
          schedule: (flush) => this.#schedule(flush),
          fail: (error) => this.close(error.message),
          bufferedBytes: () => socket.bufferedAmount,
          pauseReading: () => socket.pause(),
          resumeReading: () => socket.resume(),
        },
        events: { hello: () => this.#settleOpened(true) },
      },
      { maxFrameBytes },
    );
    socket.on('upgrade', (response) => {
      this.#line = response.socket;
    });
    socket.on('open', () => this.#heldFlush?.());
    socket.on('message', (frame, isBinary) => {
      this.#frames += 1;
      if (isBinary) this.session.receive(frame as Buffer);
      else this.close('the member sent a text message');
    });
    socket.on('error', (error) => this.close(error.message));
    socket.on('close', () => this.close('the connection closed'));
  }

  /** Grows with whatever is received, also with a part of a frame if the network counts bytes. */
  get received(): number {
    return this.#line?.bytesRead ?? this.#frames;
  }

  /** Open calls fail. The first reason counts. */
  close(reason: string): void {
    this.#settleOpened(false);
    this.#settleClosed(reason);
    this.session.close(new Error(reason));
    this.#socket.terminate();
  }

  /** Like `close`, and requests that the member has not received yet are discarded. */
  reset(reason: string): void {
    if (this.#line !== null) resetConnection(this.#line);
    this.close(reason);
  }

  /** The session sends its first frame before the socket is open; it is held until then. */
  #schedule(flush: () => void): void {
    if (this.#socket.readyState === WebSocket.OPEN) setImmediate(flush);
    else this.#heldFlush = flush;
  }
}
