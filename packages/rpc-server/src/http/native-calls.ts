/**
 * Passes the calls and streams of a native WebSocket session to the dispatcher. A message of that protocol is one frame,
 * so a long one is assembled in pieces, once the budget has memory for all of it.
 */
import {
  isReadOnlyCall,
  type MessageType,
  type MethodDescriptor,
  RpcError,
  type ServerCall,
  type ServerHandler,
  type ServerStream,
} from '@understudy/protocol';
import { AbortableCall } from '../calls/abortable-call.js';
import { AnswerPieces, lengthIfShort } from '../calls/answer-pieces.js';
import { toRpcError } from '../calls/errors.js';
import type { Logger } from '../calls/logger.js';
import { MessageOrder, type MessageSender } from '../calls/message-order.js';
import type { Call, CertificateLogin, RpcTarget, StreamHandler, StreamSink } from '../calls/service-table.js';
import { CallAccount } from '../memory/call-account.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { PROTOBUF_FACTOR, SMALL_BYTES, TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { decodeMessage, decodeRequest } from '../memory/decode-request.js';
import { scheduled } from '../memory/scheduled-pieces.js';

/** A request that is a small part of a longer frame is copied, so that it does not keep the frame in memory. */
const MAX_SHARED_FRAME_BYTES = 128 * 1024;
/** A stream flushes its session after so much: only then are the bytes counted, and a full socket is noticed. */
const MAX_UNFLUSHED_BYTES = 128 * 1024;

/** The same for all calls of a connection. */
export type Origin = Pick<Call, 'client' | 'forwardedBy'> & CertificateLogin;

export interface NativeCallsDeps {
  readonly dispatcher: RpcTarget;
  readonly logger: Logger;
  readonly from: Origin;
  readonly memory: ConnectionMemory;
  /** Hands what the session has written to the socket, where it is counted. */
  readonly flush: () => void;
}

export class NativeCalls implements ServerHandler {
  readonly #deps: NativeCallsDeps;

  constructor(deps: NativeCallsDeps) {
    this.#deps = deps;
  }

  unary(method: MethodDescriptor, view: Uint8Array, call: ServerCall): void {
    const { dispatcher, from } = this.#deps;
    const { timeoutMs, token, requireLeader } = call;
    const frameBytes = view.buffer.byteLength;
    const raw = frameBytes > MAX_SHARED_FRAME_BYTES && frameBytes > 2 * view.length ? new Uint8Array(view) : view;
    const bytes = raw.length > TINY_MESSAGE_BYTES ? PROTOBUF_FACTOR * raw.length : 0;
    const memory = new CallAccount(this.#deps.memory);
    let request: object;
    try {
      // The frame has had its turn already.
      if (!memory.open(method, token?.length) || !memory.holdRequest(bytes, true)) throw memory.refusal();
      request = decodeRequest(method.input, raw, memory);
    } catch (error) {
      memory.release();
      throw error;
    }
    const given = new AbortableCall({
      raw,
      timeoutMs: timeoutMs === 0 ? undefined : timeoutMs,
      token,
      client: from.client,
      commonName: from.commonName,
      loginRefusal: from.loginRefusal,
      certificate: from.certificate,
      forwardedBy: from.forwardedBy,
      native: true,
      requireLeader,
      memory,
    });
    call.onCancel = () => {
      given.abandon();
      memory.abandon();
    };
    dispatcher.unary(method, request, given).then(
      (answer) => this.#respond(call, request, given, answer, memory),
      (error: unknown) => {
        memory.release();
        call.fail(toRpcError(error));
        dispatcher.unaryEnded?.(method, request, given, 0);
      },
    );
  }

  async #respond(call: ServerCall, request: object, given: Call, answer: object, memory: CallAccount): Promise<void> {
    const { method } = call;
    let bytes: number | null = null;
    try {
      bytes = lengthIfShort(method.output, answer);
      if (bytes === null) {
        const pieces = new AnswerPieces(method.output, answer);
        await this.#respondInPieces(call, pieces, memory, isReadOnlyCall(method, request));
        bytes = pieces.encodedBytes;
      } else {
        if (bytes > SMALL_BYTES && !call.done) memory.coverAnswer(bytes, () => isReadOnlyCall(method, request));
        call.respond(answer, bytes);
      }
      if (bytes > SMALL_BYTES) this.#deps.flush();
    } catch (error) {
      if (!(error instanceof RpcError)) this.onDefect(error, method);
      const failure = toRpcError(error);
      call.fail(isReadOnlyCall(method, request) ? failure : RpcError.from({ ...failure, outcome: 'unknown' }));
    }
    memory.release();
    this.#deps.dispatcher.unaryEnded?.(method, request, given, bytes ?? 0);
  }

  async #respondInPieces(
    call: ServerCall,
    pieces: AnswerPieces,
    memory: CallAccount,
    isReadOnly: boolean,
  ): Promise<void> {
    const { from } = this.#deps;
    try {
      for await (const _ of scheduled(from, pieces.measure())) if (call.done) return;
      memory.coverAnswer(pieces.bytes - pieces.streamedBytes, () => isReadOnly);
      await memory.awaitPiece(pieces.bytes);
      const answer = call.reserve(pieces.bytes);
      if (answer !== null && (await assemble(answer.body, pieces, from, call))) call.respondReserved(answer);
    } finally {
      pieces.close();
    }
  }

  open(method: MethodDescriptor, stream: ServerStream): void {
    const { dispatcher, from } = this.#deps;
    const { token, requireLeader } = stream;
    const memory = new CallAccount(this.#deps.memory);
    if (!memory.open(method, token?.length)) throw memory.refusal();
    const answers = new StreamAnswers(this.#deps, stream, memory, (error) => this.onDefect(error, method));
    const close = (): void => {
      try {
        answers.handler?.onClose();
      } catch (error) {
        this.onDefect(error, method);
      }
      answers.release();
    };
    stream.onCancel = close;
    // In a later turn, since the handler may be sending.
    stream.onEnd = () => void setImmediate(close);
    const call = { raw: null, timeoutMs: undefined, token, ...from, requireLeader, memory };
    const handler = dispatcher.stream(method, answers, call);
    answers.handler = handler;
    stream.onMessage = (payload) => handler.onMessage(decodeMessage(method, payload, memory));
    stream.onHalfClose = () => handler.onHalfClose();
    stream.onWritable = () => answers.onWritable();
  }

  onDefect(error: unknown, method: MethodDescriptor): void {
    this.#deps.logger.error({ err: error, method: method.path }, 'a call failed with an unexpected error');
  }
}

class StreamAnswers implements StreamSink, MessageSender {
  handler: StreamHandler | null = null;
  readonly #deps: NativeCallsDeps;
  readonly #stream: ServerStream;
  readonly #memory: CallAccount;
  readonly #onDefect: (error: unknown) => void;
  readonly #order: MessageOrder;
  /** What was sent since the stream was last writable. It waits in the session, or its sender waits with more. */
  #queuedBytes = 0;
  #unflushedBytes = 0;

  constructor(deps: NativeCallsDeps, stream: ServerStream, memory: CallAccount, onDefect: (error: unknown) => void) {
    this.#deps = deps;
    this.#stream = stream;
    this.#memory = memory;
    this.#onDefect = onDefect;
    this.#order = new MessageOrder(stream.method.output, this);
  }

  send(message: object): boolean {
    if (this.#stream.done) return false;
    const shared = this.#order.busy ? undefined : encodings.get(message);
    const hasRoom = shared === undefined ? this.#order.send(message) : this.#sendBytes(shared);
    if (!hasRoom) this.#stream.pauseReading();
    return hasRoom;
  }

  end(error?: unknown): void {
    if (error === undefined) this.#order.end(() => this.#stream.end());
    else this.#stream.fail(toRpcError(error));
  }

  sendShort(message: object, bytes: number): boolean {
    if (Object.isFrozen(message)) return this.#sendBytes(encodedOnce(this.#stream.method.output, message));
    return this.#sent(this.#stream.send(message), bytes);
  }

  async sendLong(message: object): Promise<boolean> {
    const stream = this.#stream;
    const memory = this.#memory;
    const { from } = this.#deps;
    const pieces = new AnswerPieces(stream.method.output, message);
    let covered = 0;
    try {
      for await (const _ of scheduled(from, pieces.measure())) if (stream.done) return false;
      covered = memory.cover(pieces.bytes - pieces.streamedBytes);
      await memory.awaitPiece(pieces.bytes);
      const body = Buffer.allocUnsafeSlow(pieces.bytes);
      return (await assemble(body, pieces, from, stream)) && this.#sendBytes(body);
    } catch (error) {
      if (!(error instanceof RpcError)) this.#onDefect(error);
      stream.fail(toRpcError(error));
      return false;
    } finally {
      memory.give(covered);
      memory.dropPiece();
      pieces.close();
    }
  }

  onWritable(): void {
    this.#dequeue();
    if (!this.#order.busy) this.onRoom();
  }

  onRoom(): void {
    this.#stream.resumeReading();
    this.handler?.onDrain();
  }

  release(): void {
    this.#dequeue();
    this.#memory.release();
  }

  #sendBytes(payload: Uint8Array): boolean {
    return this.#sent(this.#stream.sendBytes(payload), payload.length);
  }

  #sent(hasRoom: boolean, bytes: number): boolean {
    this.#unflushedBytes += bytes;
    if (this.#unflushedBytes > MAX_UNFLUSHED_BYTES) {
      this.#unflushedBytes = 0;
      this.#deps.flush();
    }
    if (hasRoom || this.#stream.done) return hasRoom;
    // A message that has left for the socket is counted there. A small part stands for the stream that stalls.
    const queued = this.#queuedBytes === 0 ? Math.min(bytes, SMALL_BYTES) + 1 : bytes;
    this.#queuedBytes += queued;
    this.#memory.connection.queue(queued);
    return false;
  }

  #dequeue(): void {
    if (this.#queuedBytes > 0) this.#memory.connection.queue(-this.#queuedBytes);
    this.#queuedBytes = 0;
  }
}

/** Other work runs between the pieces. Resolves with false if the call has ended. */
async function assemble(
  body: Uint8Array,
  pieces: AnswerPieces,
  from: Origin,
  call: { readonly done: boolean },
): Promise<boolean> {
  let at = 0;
  for await (const piece of scheduled(from, pieces.encoded())) {
    if (call.done) return false;
    body.set(piece, at);
    at += piece.length;
  }
  return !call.done;
}

const encodings = new WeakMap<object, Uint8Array>();

/** A service freezes a message that it sends to many streams, so that all of them share one encoding. */
function encodedOnce(type: MessageType<object>, frozen: object): Uint8Array {
  const bytes = encodings.get(frozen) ?? type.encode(frozen);
  encodings.set(frozen, bytes);
  return bytes;
}
