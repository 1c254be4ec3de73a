/**
 * The answering side of a handshake: waits for hello, accepts or refuses it, waits for confirm. The socket may be
 * closed from outside if a newer hello of the same peer and lane replaces it.
 */
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { type Channel, helloOf, objectionTo, ownGreeting, type Rejection, refusalOf } from './channel.js';
import type { Environment } from './environment.js';
import { chooseProtocol, decodeHandshake, encodeGreeting, encodeRefusal, type Greeting } from './handshake-codec.js';
import type { PeerHello } from './identity.js';
import { secretsOf } from './options.js';
import { PendingHandshake } from './pending-handshake.js';
import { CloseCode } from './protocol.js';

export interface HandshakeResponderHandlers {
  /** The hello is valid; the owner of the streams decides whether the connection is accepted. */
  claim(hello: PeerHello, answer: HandshakeResponder): Rejection | null;
  confirmed(channel: Channel, answer: HandshakeResponder): void;
  /** The handshake failed. `hello` is null if none was accepted. */
  failed(hello: PeerHello | null, answer: HandshakeResponder): void;
}

export class HandshakeResponder {
  readonly #env: Environment;
  readonly #handlers: HandshakeResponderHandlers;
  readonly #opening: PendingHandshake;
  readonly #from: string;
  #hello: PeerHello | null = null;
  #over = false;

  constructor(env: Environment, ws: WebSocket, socket: Duplex, from: string, handlers: HandshakeResponderHandlers) {
    this.#env = env;
    this.#handlers = handlers;
    this.#from = from;
    const settings = {
      role: 'responder',
      timeoutMs: env.options.handshakeTimeoutMs,
      secrets: secretsOf(env.options),
    } as const;
    this.#opening = new PendingHandshake(ws, socket, settings, {
      message: (bytes) => this.#onMessage(bytes),
      failed: (failure, detail) => {
        if (failure === 'protocol-error') {
          env.warn(`garbage/${this.#from}`, 'a connection broke the handshake', { from: this.#from, detail });
        }
        if (failure === 'wrong-secret') env.unauthenticated('wrong-secret', from, detail);
        this.#fail();
      },
    });
  }

  /** Drops the connection and calls `failed`. */
  drop(code: CloseCode, reason: string): void {
    if (this.#over) return;
    this.#opening.close(code, reason);
    this.#fail();
  }

  #onMessage(bytes: Buffer): void {
    const decoded = decodeHandshake(bytes);
    if (!decoded.ok) {
      this.#opening.protocolError(decoded.reason);
      return;
    }
    const message = decoded.message;
    if (message.kind === 'hello' && this.#hello === null) this.#onHello(message.greeting);
    else if (message.kind === 'confirm' && this.#hello !== null) this.#onConfirm(this.#hello);
    else if (message.kind === 'refuse' && this.#hello !== null) {
      this.#env.refused(refusalOf(this.#hello.memberId, 'peer', message.refusal, message.refusal.protocolMax));
      this.drop(CloseCode.refused, message.refusal.reason);
    } else this.#opening.protocolError(`unexpected ${message.kind}`);
  }

  #onHello(greeting: Greeting): void {
    const hello = helloOf(greeting, chooseProtocol(greeting.protocolMin, greeting.protocolMax), 'peer');
    const rejection = objectionTo(this.#env, greeting, hello) ?? this.#handlers.claim(hello, this);
    if (rejection !== null) {
      this.#opening.send(encodeRefusal(rejection.reason, rejection.configIndex));
      this.#env.refused(refusalOf(greeting.from, 'us', rejection, greeting.protocolMax));
      this.drop(CloseCode.refused, rejection.reason);
      if (greeting.clusterId !== this.#env.identity.clusterId) this.#env.onOtherCluster?.(hello);
      return;
    }
    this.#hello = hello;
    this.#opening.send(encodeGreeting('accept', ownGreeting(this.#env, hello.memberId, hello.stream, hello.protocol)));
  }

  #onConfirm(hello: PeerHello): void {
    this.#over = true;
    this.#opening.release();
    this.#handlers.confirmed({ ws: this.#opening.ws, socket: this.#opening.socket, hello }, this);
  }

  #fail(): void {
    if (this.#over) return;
    this.#over = true;
    this.#handlers.failed(this.#hello, this);
  }
}
