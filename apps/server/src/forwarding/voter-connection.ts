/**
 * A connection on which a learner forwards the calls of many clients to the client port of a voter. Each call has its
 * caller's token, and is marked as forwarded, so the voter does not take this machine's certificate for the caller's.
 * A client that logs in by certificate has a connection of its own, which carries that certificate.
 */

import type { Dial } from '@understudy/cluster/internal/peers';
import type { ClientStream, MethodDescriptor } from '@understudy/protocol';
import {
  type Call,
  FORWARDED_HEADER,
  type ForwardOptions,
  type RpcTarget,
  type StreamHandler,
  type StreamSink,
} from '@understudy/rpc-server';
import { RpcSocket } from '../net/rpc-socket.js';

/** An answer is one frame, however large the range. */
const MAX_FRAME_BYTES = 1024 * 1024 * 1024;
/** Fewer than the calls or the streams that a member takes on one connection. */
const MAX_LOAD = 1000;
/** How often the voter is asked for a sign of life. A connection that was not used since the last time is closed. */
const LIVENESS_CHECK_MS = 5000;

export class VoterConnection implements RpcTarget {
  readonly url: string;
  readonly caller: Call['certificate'];
  readonly #socket: RpcSocket;
  /** Calls that wait for the dial. */
  #waiting = 0;
  #wasUsed = true;

  constructor(url: string, dial: Dial, verify: NonNullable<ForwardOptions['verify']>, caller?: Call['certificate']) {
    this.url = url;
    this.caller = caller;
    this.#socket = new RpcSocket(url, dial, {
      maxFrameBytes: MAX_FRAME_BYTES,
      headers: { [FORWARDED_HEADER]: '1' },
      verify,
      caller,
    });
    const timer = setInterval(() => {
      if (this.#wasUsed || this.#socket.session.outstanding > 0) this.closeIfUnresponsive(LIVENESS_CHECK_MS);
      else this.close();
      this.#wasUsed = false;
    }, LIVENESS_CHECK_MS);
    void this.closed.then(() => clearInterval(timer));
  }

  get closed(): Promise<string> {
    return this.#socket.closed;
  }

  get hasCapacity(): boolean {
    const { goingAway, outstanding } = this.#socket.session;
    return !goingAway && this.#waiting + outstanding < MAX_LOAD;
  }

  /** Resolves with true if it takes a call now. */
  async ready(): Promise<boolean> {
    const { session, opened } = this.#socket;
    this.#wasUsed = true;
    this.#waiting += 1;
    const isOpen = await opened;
    this.#waiting -= 1;
    return isOpen && !session.goingAway;
  }

  unary(method: MethodDescriptor, request: object, call: Call): Promise<object> {
    const unary = method as MethodDescriptor<object, object, 'unary'>;
    return this.#socket.session.unary(unary, request, { ...metadataOf(call), signal: call.signal });
  }

  /** The voter sends no faster than the client reads. */
  stream(method: MethodDescriptor, sink: StreamSink, call: Call): StreamHandler {
    let unreadBytes = 0;
    const onDrain = (): void => {
      stream.consume(unreadBytes);
      unreadBytes = 0;
    };
    const guarded = (work: () => void): void => {
      try {
        work();
      } catch (error) {
        stream.cancel();
        sink.end(error);
      }
    };
    const message = (payload: Uint8Array): void =>
      guarded(() => {
        unreadBytes += payload.length;
        if (sink.send(method.output.decode(payload))) onDrain();
      });
    const stream: ClientStream = this.#socket.session.openStream(
      method as MethodDescriptor<object, object, 'bidi'>,
      { manualCredit: true, message, end: (error) => sink.end(error) },
      metadataOf(call),
    );
    return {
      onMessage: (request) => guarded(() => stream.send(request)),
      onDrain,
      onHalfClose: () => stream.halfClose(),
      onClose: () => stream.cancel(),
    };
  }

  /** Whatever is received in this time is a sign of life. */
  closeIfUnresponsive(withinMs: number): void {
    const socket = this.#socket;
    const { received } = socket;
    const check = (): void => {
      if (socket.received === received) socket.reset(`${this.url} does not answer`);
    };
    socket.session.ping().catch(() => undefined);
    // If this process was blocked, the answer may have arrived already: the socket is read first.
    setTimeout(() => setImmediate(check), withinMs).unref();
  }

  close(): void {
    this.#socket.close('the connection is not needed any more');
  }
}

function metadataOf({ token, timeoutMs, requireLeader }: Call) {
  return { token, requireLeader, timeoutMs: timeoutMs === undefined ? undefined : Math.ceil(timeoutMs) };
}
