/**
 * A stream over the JSON gateway: the client sends JSON objects and gets one per line, wrapped in `result` as by etcd's
 * gateway. While the client does not read answers, its requests are not read. The stream ends when the client
 * disconnects.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  etcdErrors,
  gatewayError,
  gatewayStreamError,
  type MethodDescriptor,
  RpcError,
  toJson,
} from '@understudy/protocol';
import { AnswerPieces } from '../calls/answer-pieces.js';
import { startDeadline } from '../calls/deadline-timer.js';
import { MessageOrder, type MessageSender } from '../calls/message-order.js';
import type { Call, RpcTarget, StreamHandler, StreamSink } from '../calls/service-table.js';
import type { CallAccount } from '../memory/call-account.js';
import { parseMessage } from '../memory/decode-request.js';
import { scheduled } from '../memory/scheduled-pieces.js';
import { gatewayFailure } from './gateway-failure.js';
import { answerJson, writePieces } from './http-answer.js';
import { clientOf, readValues } from './http-request.js';
import { jsonCall } from './json-call.js';
import { accountOf, countUnsent, headBytes } from './response-memory.js';

/** Returns a function that ends the stream with an error; null if it has ended already. */
export function serveJsonStream(
  dispatcher: RpcTarget,
  method: MethodDescriptor,
  request: IncomingMessage,
  response: ServerResponse,
  maxValueBytes: number,
): ((error: unknown) => void) | null {
  const memory = accountOf(request, response);
  const answers = new JsonAnswers(method, request, response, memory);
  let call: Call;
  let handler: StreamHandler;
  try {
    if (!memory.open(method, headBytes(request))) throw memory.refusal();
    call = jsonCall(request, memory);
    handler = dispatcher.stream(method, answers, call);
  } catch (error) {
    memory.release();
    request.resume();
    answers.end(error);
    return null;
  }
  const fail = (error: unknown): void => {
    answers.end(error);
    handler.onClose();
  };
  answers.onDrain = () => {
    request.resume();
    handler.onDrain();
  };
  const { timeoutMs = Number.POSITIVE_INFINITY } = call;
  const deadline = startDeadline(timeoutMs, () => fail(RpcError.from(etcdErrors.deadlineExceeded)));
  response.on('close', () => {
    clearTimeout(deadline);
    handler.onClose();
    memory.release();
  });
  readValues(request, maxValueBytes, memory, {
    onValue: (text) => {
      try {
        if (!answers.ended) handler.onMessage(parseMessage(method, text, memory));
      } catch (error) {
        fail(error);
      }
      return !answers.ended;
    },
    onEnd: () => handler.onHalfClose(),
    onError: fail,
  });
  return fail;
}

class JsonAnswers implements StreamSink, MessageSender {
  readonly #method: MethodDescriptor;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #memory: CallAccount;
  readonly #order: MessageOrder;
  ended = false;
  /** Called when more can be sent. */
  onDrain: () => void = () => undefined;

  constructor(method: MethodDescriptor, request: IncomingMessage, response: ServerResponse, memory: CallAccount) {
    this.#memory = memory;
    this.#method = method;
    this.#request = request;
    this.#response = response;
    this.#order = new MessageOrder(method.output, this);
    response.on('drain', () => {
      if (!this.#order.busy) this.onDrain();
    });
  }

  send(message: object): boolean {
    if (this.ended || this.#response.destroyed) return false;
    this.#begin();
    const hasRoom = this.#order.send(message);
    if (!hasRoom) this.#request.pause();
    return hasRoom;
  }

  sendShort(message: object): boolean {
    if (this.#response.destroyed) return false;
    const hasRoom = this.#response.write(`${JSON.stringify({ result: toJson(this.#method.output, message) })}\n`);
    countUnsent(this.#response, this.#memory);
    return hasRoom;
  }

  async sendLong(message: object): Promise<boolean> {
    const pieces = new AnswerPieces(this.#method.output, message);
    const requester = { client: clientOf(this.#request) };
    let covered = 0;
    try {
      for await (const _ of scheduled(requester, pieces.measureHeld()));
      covered = this.#memory.cover(pieces.bytes);
      await writePieces(this.#response, lineOf(pieces), requester, this.#memory);
    } catch {
      // A part of the line is sent, so nothing can follow it.
      this.#response.destroy();
    }
    this.#memory.give(covered);
    pieces.close();
    return !this.#response.destroyed;
  }

  onRoom(): void {
    this.onDrain();
  }

  end(error?: unknown): void {
    if (this.ended) return;
    this.ended = true;
    // The rest of the request is discarded.
    this.#request.resume();
    this.#order.end(() => this.#end(error));
  }

  #end(error: unknown): void {
    if (this.#response.destroyed) return;
    if (error === undefined) {
      this.#begin();
      this.#response.end();
    } else if (this.#response.headersSent) {
      this.#response.end(`${JSON.stringify(gatewayStreamError(gatewayFailure(error)))}\n`);
    } else {
      const { status, body } = gatewayError(gatewayFailure(error));
      answerJson(this.#response, status, body);
    }
  }

  #begin(): void {
    if (!this.#response.headersSent) this.#response.writeHead(200, { 'content-type': 'application/json' });
  }
}

function* lineOf(pieces: AnswerPieces): Generator<string, void> {
  yield '{"result":';
  yield* pieces.json();
  yield '}\n';
}
