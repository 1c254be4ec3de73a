/**
 * A stream of the JSON gateway over WebSocket, at the same paths as in etcd's gateway: each message is a JSON object.
 * While the client does not read answers, its requests are not read.
 */
import type { IncomingMessage } from 'node:http';
import { gatewayStreamError, type MethodDescriptor, toJson } from '@understudy/protocol';
import type { WebSocket } from 'ws';
import { AnswerPieces } from '../calls/answer-pieces.js';
import { MessageOrder, type MessageSender } from '../calls/message-order.js';
import type { RpcTarget, StreamHandler, StreamSink } from '../calls/service-table.js';
import { CallAccount } from '../memory/call-account.js';
import { parseMessage } from '../memory/decode-request.js';
import { scheduled } from '../memory/scheduled-pieces.js';
import { gatewayFailure } from './gateway-failure.js';
import { clientOf } from './http-request.js';
import { decodeJson } from './json-bytes.js';
import { jsonCall } from './json-call.js';
import { headBytes } from './response-memory.js';
import { enableTcpKeepAlive } from './tcp-keep-alive.js';
import type { WebSocketIntake } from './websocket-intake.js';

/** If more than this waits, the sender has to pause. */
const HIGH_WATER_BYTES = 64 * 1024;

/** Returns a function that ends the stream. */
export function serveJsonSocket(
  target: RpcTarget,
  method: MethodDescriptor,
  request: IncomingMessage,
  socket: WebSocket,
  intake: WebSocketIntake,
): (error: unknown) => void {
  let handler: StreamHandler | null = null;
  const memory = new CallAccount(intake.connection);
  const answers = new SocketAnswers(method, { socket, intake, memory }, clientOf(request), () => handler?.onDrain());
  enableTcpKeepAlive(request.socket);
  // An error is followed by 'close', which is handled.
  socket.on('error', () => undefined);
  socket.on('close', () => {
    handler?.onClose();
    memory.release();
  });
  socket.on('message', (data: Buffer) => {
    try {
      if (!answers.ended) handler?.onMessage(parseMessage(method, decodeJson(data), memory));
    } catch (error) {
      answers.end(error);
    }
  });
  try {
    if (!memory.open(method, headBytes(request))) throw memory.refusal();
    handler = target.stream(method, answers, jsonCall(request, memory));
  } catch (error) {
    answers.end(error);
  }
  return (error) => answers.end(error);
}

interface Line {
  readonly socket: WebSocket;
  readonly intake: WebSocketIntake;
  readonly memory: CallAccount;
}

class SocketAnswers implements StreamSink, MessageSender {
  readonly client: string;
  readonly #method: MethodDescriptor;
  readonly #socket: WebSocket;
  readonly #intake: WebSocketIntake;
  readonly #memory: CallAccount;
  readonly #onDrain: () => void;
  readonly #order: MessageOrder;
  #ended = false;
  /** Continues a long answer when the client has read what was sent of it, or is gone. */
  #goOn: (() => void) | null = null;

  constructor(method: MethodDescriptor, { socket, intake, memory }: Line, client: string, onDrain: () => void) {
    this.client = client;
    this.#method = method;
    this.#socket = socket;
    this.#intake = intake;
    this.#memory = memory;
    this.#onDrain = onDrain;
    this.#order = new MessageOrder(method.output, this);
    socket.on('close', () => this.#goOn?.());
  }

  get ended(): boolean {
    return this.#ended || !this.#open;
  }

  get #open(): boolean {
    return this.#socket.readyState === this.#socket.OPEN;
  }

  send(message: object): boolean {
    if (this.ended) return false;
    const hasRoom = this.#order.send(message);
    if (!hasRoom) this.#intake.pause();
    return hasRoom;
  }

  sendShort(message: object): boolean {
    this.#socket.send(JSON.stringify({ result: toJson(this.#method.output, message) }), this.#sent);
    this.#memory.connection.measure();
    return this.#hasRoom;
  }

  /** One message in several frames: other work runs in between, and no more is created than the client reads. */
  async sendLong(message: object): Promise<boolean> {
    const pieces = new AnswerPieces(this.#method.output, message);
    let covered = 0;
    try {
      for await (const _ of scheduled(this, pieces.measureHeld()));
      covered = this.#memory.cover(pieces.bytes);
      this.#socket.send('{"result":', { fin: false });
      for await (const piece of scheduled(this, pieces.json(), this.#memory)) {
        if (!this.#open) return false;
        this.#socket.send(piece, { fin: false }, this.#sent);
        this.#memory.connection.measure();
        if (!this.#hasRoom) await this.#room();
      }
      this.#socket.send('}', this.#sent);
    } catch {
      // A part of the message is sent, so nothing can follow it.
      this.#socket.terminate();
    } finally {
      this.#memory.give(covered);
      pieces.close();
    }
    return this.#hasRoom;
  }

  onRoom(): void {
    this.#intake.resume();
    this.#onDrain();
  }

  end(error?: unknown): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#order.end(() => {
      if (error !== undefined) this.#socket.send(JSON.stringify(gatewayStreamError(gatewayFailure(error))));
      this.#socket.close();
    });
  }

  get #hasRoom(): boolean {
    return this.#socket.bufferedAmount <= HIGH_WATER_BYTES;
  }

  #room(): Promise<void> {
    return new Promise((resolve) => {
      this.#goOn = resolve;
    });
  }

  /** Called for each frame that has left the buffer, and for those of a connection that was closed. */
  readonly #sent = (): void => {
    if (this.#open && this.#socket.bufferedAmount > 0) return;
    const goOn = this.#goOn;
    this.#goOn = null;
    if (goOn !== null) {
      goOn();
    } else if (this.#intake.isPaused && !this.#order.busy) {
      this.onRoom();
    }
  };
}
