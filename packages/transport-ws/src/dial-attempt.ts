/**
 * One round of dialling a peer for one stream: tries its URLs in turn, then exchanges hello, accept and confirm. It
 * ends once, with a channel or a reason, unless it is cancelled.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { type Channel, helloOf, objectionTo, ownGreeting, refusalOf } from './channel.js';
import { type AttemptStage, saysGone, triesNextUrl } from './dial-plan.js';
import type { Environment } from './environment.js';
import type { Greeting } from './handshake-codec.js';
import { chooseProtocol, decodeHandshake, encodeConfirm, encodeGreeting, encodeRefusal } from './handshake-codec.js';
import type { Refusal } from './identity.js';
import { secretsOf } from './options.js';
import { PendingHandshake } from './pending-handshake.js';
import { CloseCode, type StreamKind } from './protocol.js';
import { openClient } from './socket.js';

export type DialResult =
  | { readonly kind: 'confirmed'; readonly channel: Channel; readonly url: string }
  | { readonly kind: 'refused'; readonly refusal: Refusal }
  /** `gone`: no process listens at any URL. */
  | { readonly kind: 'failed'; readonly gone: boolean; readonly error: unknown };

const STATUS_MEANINGS: Readonly<Record<number, string>> = {
  404: 'a process answers there, but not as a member: it may have lost its data, or the URL is wrong',
  503: 'a process answers there, but is not ready',
};

/** An HTTP server has answered, but not with an upgrade. */
export class UnexpectedResponse extends Error {
  readonly httpStatus: number;

  constructor(httpStatus: number) {
    super(`${STATUS_MEANINGS[httpStatus] ?? 'the WebSocket upgrade was refused'} (HTTP ${httpStatus})`);
    this.httpStatus = httpStatus;
  }
}

/**
 * The two sides have different secrets. Not a `Refusal`: applications act on those, and nothing proves that the answer
 * came from a member.
 */
export class WrongSecret extends Error {}

export class DialAttempt {
  readonly #env: Environment;
  readonly #peer: number;
  readonly #stream: StreamKind;
  readonly #urls: readonly string[];
  readonly #done: (result: DialResult) => void;
  #nextUrl = 0;
  #url = '';
  #ws: WebSocket | null = null;
  #opening: PendingHandshake | null = null;
  #allGone = true;
  #error: unknown = null;
  #refusal: Refusal | null = null;
  #over = false;

  /** Dials at once; `done` is never called before the constructor has returned. */
  constructor(
    env: Environment,
    target: { readonly peer: number; readonly stream: StreamKind; readonly urls: readonly string[] },
    done: (result: DialResult) => void,
  ) {
    this.#env = env;
    this.#peer = target.peer;
    this.#stream = target.stream;
    this.#urls = target.urls;
    this.#done = done;
    this.#dialNext();
  }

  get stage(): AttemptStage {
    if (this.#over) return 'none';
    return this.#opening === null ? 'connecting' : 'hello-sent';
  }

  cancel(): void {
    if (this.#over) return;
    this.#over = true;
    if (this.#opening !== null) this.#opening.close(CloseCode.done, 'not needed any more');
    else this.#ws?.terminate();
  }

  #dialNext(): void {
    const url = this.#urls[this.#nextUrl];
    this.#nextUrl += 1;
    if (url === undefined) {
      queueMicrotask(() => this.#finish(this.#verdict()));
      return;
    }
    this.#url = url;
    this.#dial(url, secretsOf(this.#env.options));
  }

  /** A connection proves one secret, so each of `secrets` gets its own until one is accepted. */
  #dial(url: string, secrets: readonly Uint8Array[]): void {
    let ws: WebSocket;
    try {
      ws = openClient(url, this.#env);
    } catch (error) {
      this.#env.warn(`url/${this.#peer}/${url}`, 'peer url is not usable', { peer: this.#peer, url, error });
      this.#failedUrl(error);
      return;
    }
    this.#env.track(ws);
    this.#ws = ws;
    let socket: Duplex | null = null;
    const onError = (error: unknown): void => {
      ws.off('error', onError);
      this.#ws = null;
      if (!this.#over) this.#failedUrl(error);
    };
    ws.on('error', onError);
    ws.once('unexpected-response', (_request, { statusCode = 0 }) => {
      onError(new UnexpectedResponse(statusCode));
      ws.terminate();
    });
    ws.once('upgrade', (response: IncomingMessage) => {
      socket = response.socket;
    });
    ws.once('open', () => {
      ws.off('error', onError);
      if (this.#over || socket === null) {
        ws.terminate();
        return;
      }
      this.#greet(ws, socket, secrets);
    });
  }

  #greet(ws: WebSocket, socket: Duplex, secrets: readonly Uint8Array[]): void {
    const settings = {
      role: 'dialler',
      timeoutMs: this.#env.options.handshakeTimeoutMs,
      secrets: secrets.slice(0, 1),
    } as const;
    const opening = new PendingHandshake(ws, socket, settings, {
      message: (bytes) => this.#onAnswer(opening, bytes),
      failed: (failure, detail) => {
        if (failure === 'wrong-secret' && secrets.length > 1) {
          this.#opening = null;
          this.#dial(this.#url, secrets.slice(1));
          return;
        }
        if (failure === 'protocol-error') {
          this.#env.warn(`garbage/${this.#peer}`, 'peer broke the handshake', { peer: this.#peer, detail });
        }
        if (failure === 'wrong-secret') this.#env.unauthenticated('wrong-secret', this.#url, detail);
        this.#failedUrl(failure === 'wrong-secret' ? new WrongSecret(detail) : new Error(detail));
      },
    });
    this.#opening = opening;
    opening.send(encodeGreeting('hello', ownGreeting(this.#env, this.#peer, this.#stream, null)));
  }

  #onAnswer(opening: PendingHandshake, bytes: Buffer): void {
    const decoded = decodeHandshake(bytes);
    if (!decoded.ok) {
      opening.protocolError(`answer to hello: ${decoded.reason}`);
      return;
    }
    const message = decoded.message;
    if (message.kind === 'accept') {
      this.#onAccept(opening, message.greeting);
    } else if (message.kind === 'refuse') {
      opening.close(CloseCode.refused, message.refusal.reason);
      this.#refused(refusalOf(this.#peer, 'peer', message.refusal, message.refusal.protocolMax));
    } else {
      opening.protocolError(`answer to hello: ${message.kind}`);
    }
  }

  #onAccept(opening: PendingHandshake, greeting: Greeting): void {
    const fixed = greeting.protocolMin === greeting.protocolMax;
    const protocol = fixed ? chooseProtocol(greeting.protocolMin, greeting.protocolMax) : 0;
    if (greeting.stream !== this.#stream) {
      opening.protocolError(`accepted a ${greeting.stream} stream for a ${this.#stream} one`);
      return;
    }
    const hello = helloOf(greeting, protocol, 'us');
    const rejection =
      greeting.from === this.#peer
        ? objectionTo(this.#env, greeting, hello)
        : ({ reason: 'wrong-member', configIndex: 0 } as const);
    if (rejection !== null) {
      opening.send(encodeRefusal(rejection.reason, rejection.configIndex));
      opening.close(CloseCode.refused, rejection.reason);
      this.#refused(refusalOf(this.#peer, 'us', rejection, greeting.protocolMax));
      return;
    }
    opening.send(encodeConfirm());
    opening.release();
    this.#finish({
      kind: 'confirmed',
      channel: { ws: opening.ws, socket: opening.socket, hello },
      url: this.#url,
    });
  }

  #refused(refusal: Refusal): void {
    this.#opening = null;
    this.#allGone = false;
    this.#refusal = refusal;
    if (triesNextUrl(refusal.reason)) this.#dialNext();
    else this.#finish({ kind: 'refused', refusal: this.#refusal });
  }

  #failedUrl(error: unknown): void {
    this.#opening = null;
    this.#error = error;
    if (!saysGone(error)) this.#allGone = false;
    this.#dialNext();
  }

  #verdict(): DialResult {
    if (this.#refusal !== null) return { kind: 'refused', refusal: this.#refusal };
    return { kind: 'failed', gone: this.#allGone && this.#urls.length > 0, error: this.#error };
  }

  #finish(result: DialResult): void {
    if (this.#over) return;
    this.#over = true;
    this.#done(result);
  }
}
