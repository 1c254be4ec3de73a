/** A unary gRPC call: one message in, one message and a status out. */
import { encodeGrpcMessage, isReadOnlyCall, RpcError, StatusCode } from '@understudy/protocol';
import { AnswerPieces, lengthIfShort } from '../calls/answer-pieces.js';
import { closeLists } from '../calls/message-lists.js';
import { PROTOBUF_FACTOR, TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { decodeRequest } from '../memory/decode-request.js';
import { HEADERS, OK_TRAILERS } from './grpc-answer.js';
import { GrpcCall } from './grpc-call.js';
import { LongMessageSender } from './long-message.js';

export class UnaryCall extends GrpcCall {
  #asked = false;
  #answered = false;
  /** Set while an answer is sent in pieces. */
  #long: LongMessageSender | null = null;

  override get settled(): boolean {
    return this.#asked || this.over;
  }

  protected override get isWithinMessage(): boolean {
    return this.#long?.isWithinMessage === true;
  }

  override onWritable(): void {
    this.#long?.resume();
  }

  protected override onMessage(payload: Uint8Array, heldBytes: number): void {
    // As in gRPC's servers, the call begins when its message has arrived; a second message is ignored.
    if (this.#asked) return;
    const { length } = payload;
    const bytes = length > TINY_MESSAGE_BYTES ? Math.max(0, PROTOBUF_FACTOR * length - heldBytes) : 0;
    if (!this.memory.holdRequest(bytes)) throw this.memory.refusal();
    const request = decodeRequest(this.method.input, payload, this.memory);
    this.#asked = true;
    this.raw = payload;
    this.session.server.target.unary(this.method, request, this).then(
      (answer) => this.#respond(request, answer),
      (error: unknown) => this.#refuse(request, error),
    );
  }

  protected override onHalfClose(): void {
    if (this.#asked) return;
    this.fail(new RpcError(StatusCode.UNIMPLEMENTED, 'a unary request has one message; this one has none'));
  }

  /** The handler can use `signal` to stop; until it does, the call counts. */
  protected override onGone(): void {
    this.onWritable();
    if (!this.#asked) this.memory.release();
    if (this.#asked && !this.#answered && this.stream.closed) this.session.detached(1);
  }

  #respond(request: object, answer: object): void {
    this.#settle();
    const { output } = this.method;
    if (this.over) {
      closeLists(output, answer);
      this.#ended(request, 0);
      return;
    }
    try {
      const bytes = lengthIfShort(output, answer);
      if (bytes === null) {
        const pieces = new AnswerPieces(output, answer);
        void this.#respondInPieces(request, pieces);
        return;
      }
      this.#respondAtOnce(request, answer, bytes);
      this.#ended(request, bytes);
    } catch (error) {
      this.#defect(error);
      this.#ended(request, 0);
    }
  }

  #respondAtOnce(request: object, answer: object, bytes: number): void {
    const { output } = this.method;
    const sent = this.stream.sendWhole(HEADERS, output, answer, bytes, OK_TRAILERS);
    if (sent > 0) {
      this.over = true;
      this.session.sent(sent);
      return;
    }
    this.memory.coverAnswer(bytes, () => isReadOnlyCall(this.method, request));
    const frame = encodeGrpcMessage(output, answer, bytes);
    this.session.sent(frame.length);
    this.stream.sendHeaders(HEADERS);
    this.stream.sendData(frame);
    this.finish(undefined);
  }

  async #respondInPieces(request: object, pieces: AnswerPieces): Promise<void> {
    this.#long = new LongMessageSender(this.session, this.stream, this.memory);
    try {
      await this.#long.send(
        pieces,
        () => this.over,
        (bytes) => this.memory.coverAnswer(bytes, () => isReadOnlyCall(this.method, request)),
      );
      if (!this.over) this.finish(undefined);
    } catch (error) {
      this.#defect(error);
    }
    this.#ended(request, pieces.encodedBytes);
  }

  #defect(error: unknown): void {
    if (!(error instanceof RpcError)) this.logDefect(error);
    this.fail(error);
  }

  #refuse(request: object, error: unknown): void {
    this.#settle();
    this.fail(error);
    this.#ended(request, 0);
  }

  #ended(request: object, answerBytes: number): void {
    this.memory.release();
    this.session.server.target.unaryEnded?.(this.method, request, this, answerBytes);
  }

  #settle(): void {
    if (this.stream.closed && !this.#answered) this.session.detached(-1);
    this.#answered = true;
  }
}
