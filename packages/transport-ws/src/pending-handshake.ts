/**
 * A WebSocket between its upgrade and the end of its handshake. The other side is not identified yet, so it may send
 * few bytes, for a short time, and binary messages only. A failure is reported once; after `release` the socket has
 * another owner. With a secret, messages are signed and verified here: the owner never sees one that is not proven.
 */
import type { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';
import { type HandshakeRole, HandshakeSigner, isChallenge, newChallenge } from './handshake-signer.js';
import { CloseCode, MAX_HANDSHAKE_BYTES } from './protocol.js';
import { closeSocket, isProtocolError } from './socket.js';

export type HandshakeFailure = 'closed' | 'timeout' | 'protocol-error' | 'wrong-secret';

const WRONG_SECRET = 'the two sides do not have the same secret';

export interface PendingHandshakeHandlers {
  message(bytes: Buffer): void;
  failed(failure: HandshakeFailure, detail: string): void;
}

interface HandshakeSettings {
  readonly role: HandshakeRole;
  readonly timeoutMs: number;
  /** The peer may prove any of them. A dialler signs first, so it has at most one. */
  readonly secrets: readonly Uint8Array[];
}

export class PendingHandshake {
  readonly ws: WebSocket;
  readonly socket: Duplex;
  readonly #handlers: PendingHandshakeHandlers;
  readonly #timer: NodeJS.Timeout;
  readonly #settings: HandshakeSettings;
  /** Set while the peer's challenge is awaited. Until it arrives, nothing can be signed. */
  #challenged: { readonly challenge: Buffer; readonly unsent: Buffer[] } | null = null;
  /** One for each secret, until the peer has proved one. */
  #signers: readonly HandshakeSigner[] = [];
  #bytes = 0;
  #over = false;

  constructor(ws: WebSocket, socket: Duplex, settings: HandshakeSettings, handlers: PendingHandshakeHandlers) {
    const { timeoutMs, secrets } = settings;
    this.#settings = settings;
    this.ws = ws;
    this.socket = socket;
    this.#handlers = handlers;
    this.#timer = setTimeout(() => {
      this.close(CloseCode.handshakeTimeout, 'handshake timed out');
      this.#fail('timeout', `no handshake within ${timeoutMs} ms`);
    }, timeoutMs);
    ws.on('message', this.#onMessage);
    ws.on('close', this.#onClose);
    ws.on('error', this.#onError);
    socket.on('data', this.#onData);
    if (secrets.length > 0) {
      this.#challenged = { challenge: newChallenge(), unsent: [] };
      ws.send(this.#challenged.challenge);
    }
  }

  send(message: Buffer): void {
    if (this.#challenged !== null) this.#challenged.unsent.push(message);
    else this.ws.send(this.#signers[0]?.sign(message) ?? message);
  }

  /** The handshake is over: removes the listeners. The caller must attach its own in the same turn. */
  release(): void {
    this.#over = true;
    clearTimeout(this.#timer);
    this.ws.off('message', this.#onMessage);
    this.ws.off('close', this.#onClose);
    this.ws.off('error', this.#onError);
    this.socket.off('data', this.#onData);
  }

  /** Closes without calling `failed`. */
  close(code: CloseCode, reason: string): void {
    if (this.#over) return;
    this.release();
    closeSocket(this.ws, code, reason);
  }

  protocolError(detail: string): void {
    if (this.#over) return;
    this.close(CloseCode.protocolError, detail);
    this.#handlers.failed('protocol-error', detail);
  }

  #fail(failure: HandshakeFailure, detail: string): void {
    this.#handlers.failed(failure, detail);
  }

  #receive(bytes: Buffer): void {
    // A challenge comes first if there is a secret, and never otherwise.
    if (isChallenge(bytes) !== (this.#challenged !== null)) {
      this.#wrongSecret();
    } else if (this.#challenged !== null) {
      const { role, secrets } = this.#settings;
      const { challenge, unsent } = this.#challenged;
      this.#signers = secrets.map((secret) => new HandshakeSigner(secret, role, challenge, bytes));
      this.#challenged = null;
      for (const message of unsent) this.send(message);
    } else {
      const message = this.#signers.length === 0 ? bytes : this.#verify(bytes);
      if (message === null) this.#wrongSecret();
      else this.#handlers.message(message);
    }
  }

  #verify(signed: Buffer): Buffer | null {
    for (const signer of this.#signers) {
      const message = signer.verify(signed);
      if (message === null) continue;
      this.#signers = [signer];
      return message;
    }
    return null;
  }

  #wrongSecret(): void {
    this.close(CloseCode.wrongSecret, WRONG_SECRET);
    this.#fail('wrong-secret', WRONG_SECRET);
  }

  readonly #onMessage = (data: RawData, isBinary: boolean): void => {
    if (!isBinary) this.protocolError('text message in the handshake');
    else this.#receive(data as Buffer);
  };

  readonly #onClose = (code: number): void => {
    this.release();
    if (code === CloseCode.wrongSecret) this.#fail('wrong-secret', WRONG_SECRET);
    else this.#fail('closed', 'closed during the handshake');
  };

  readonly #onError = (error: Error): void => {
    if (!isProtocolError(error)) return; // 'close' follows
    this.release();
    this.#fail('protocol-error', error.message);
  };

  readonly #onData = (chunk: Buffer): void => {
    if (this.#over) return;
    this.#bytes += chunk.length;
    if (this.#bytes <= MAX_HANDSHAKE_BYTES) return;
    this.release();
    this.ws.terminate();
    this.#fail('protocol-error', `more than ${MAX_HANDSHAKE_BYTES} bytes before the handshake was over`);
  };
}
