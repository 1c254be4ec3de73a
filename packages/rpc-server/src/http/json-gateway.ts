/**
 * The JSON gateway: serves every method at the same HTTP path as etcd's grpc-gateway, with a JSON object as request and
 * answer. Streams are in `json-stream.ts`.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  etcdErrors,
  findMethodByHttpPath,
  gatewayError,
  isReadOnlyCall,
  type MethodDescriptor,
  RpcError,
  stringifyJson,
} from '@understudy/protocol';
import { AbortableCall } from '../calls/abortable-call.js';
import { AnswerPieces, lengthIfShort } from '../calls/answer-pieces.js';
import type { Call, RpcTarget } from '../calls/service-table.js';
import type { CallAccount } from '../memory/call-account.js';
import { parseRequest } from '../memory/decode-request.js';
import { scheduled } from '../memory/scheduled-pieces.js';
import { gatewayFailure } from './gateway-failure.js';
import { answer, answerInPieces, answerJson, answerText } from './http-answer.js';
import { readBody } from './http-request.js';
import { maxJsonBytes } from './json-bytes.js';
import { jsonCall } from './json-call.js';
import { serveJsonStream } from './json-stream.js';
import { accountOf, countUnsent, headBytes } from './response-memory.js';

export class JsonGateway {
  readonly #dispatcher: RpcTarget;
  readonly #maxBodyBytes: number;
  /** Functions that end the open streams. */
  readonly #streams = new Set<(error: unknown) => void>();

  constructor(dispatcher: RpcTarget, maxRequestBytes: number) {
    this.#dispatcher = dispatcher;
    this.#maxBodyBytes = maxJsonBytes(maxRequestBytes);
  }

  /** False if the path does not belong to the gateway. */
  handle(path: string, request: IncomingMessage, response: ServerResponse): boolean {
    const method = findMethodByHttpPath(path);
    if (method === undefined) return false;
    if (request.method !== 'POST') {
      request.resume();
      response.setHeader('allow', 'POST');
      answerText(response, 405, 'Method Not Allowed');
    } else if (method.kind === 'unary') {
      this.#unary(method, request, response).catch((error: unknown) => {
        if (response.headersSent) {
          // A part of the answer is sent, so no error can follow it.
          response.destroy();
          return;
        }
        // No other request can follow if a part of this one was not read.
        if (!request.complete) response.setHeader('connection', 'close');
        answerError(response, error);
      });
    } else {
      this.#stream(method, request, response);
    }
    return true;
  }

  /** Ends the streams that are open, with the reason. */
  close(): void {
    for (const end of this.#streams) end(RpcError.from(etcdErrors.stopped));
  }

  #stream(method: MethodDescriptor, request: IncomingMessage, response: ServerResponse): void {
    const end = serveJsonStream(this.#dispatcher, method, request, response, this.#maxBodyBytes);
    if (end === null) return;
    this.#streams.add(end);
    response.once('close', () => this.#streams.delete(end));
  }

  async #unary(method: MethodDescriptor, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const memory = accountOf(request, response);
    try {
      if (!memory.open(method, headBytes(request))) {
        request.resume();
        throw memory.refusal();
      }
      const message = parseRequest(method.input, await readBody(request, this.#maxBodyBytes, memory), memory);
      const call = new AbortableCall(jsonCall(request, memory));
      response.on('close', () => call.abandon());
      await this.#answer(method, message, call, response, memory);
    } finally {
      memory.release();
    }
  }

  async #answer(
    method: MethodDescriptor,
    message: object,
    call: Call,
    response: ServerResponse,
    memory: CallAccount,
  ): Promise<void> {
    const isReadOnly = (): boolean => isReadOnlyCall(method, message);
    let whole = '';
    let pieces: AnswerPieces | undefined;
    try {
      const result = await this.#dispatcher.unary(method, message, call);
      const bytes = lengthIfShort(method.output, result);
      if (bytes === null) {
        pieces = new AnswerPieces(method.output, result);
        for await (const _ of scheduled(call, pieces.measureHeld())) if (response.destroyed) return;
        memory.coverAnswer(pieces.bytes, isReadOnly);
        await answerInPieces(response, 200, 'application/json', pieces.json(), call, memory);
      } else {
        memory.coverAnswer(bytes, isReadOnly);
        whole = stringifyJson(method.output, result);
        answer(response, 200, 'application/json', whole);
        countUnsent(response, memory);
      }
    } finally {
      pieces?.close();
      this.#dispatcher.unaryEnded?.(method, message, call, pieces?.encodedBytes ?? whole.length);
    }
  }
}

function answerError(response: ServerResponse, error: unknown): void {
  const { status, body } = gatewayError(gatewayFailure(error));
  answerJson(response, status, body);
}
