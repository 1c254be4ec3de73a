/**
 * A gRPC call that streams: a watch, a keepalive, a snapshot. If the client does not read, the handler must wait, and
 * nothing more is read from the client.
 */
import { RpcError, StatusCode } from '@understudy/protocol';
import { AnswerPieces } from '../calls/answer-pieces.js';
import { toRpcError } from '../calls/errors.js';
import { MessageOrder, type MessageSender } from '../calls/message-order.js';
import type { StreamHandler, StreamSink } from '../calls/service-table.js';
import { decodeMessage } from '../memory/decode-request.js';
import { HEADERS } from './grpc-answer.js';
import { GrpcCall } from './grpc-call.js';
import { LastFrame } from './last-frame.js';
import { LongMessageSender } from './long-message.js';

const lastFrame = new LastFrame();

export class StreamingCall extends GrpcCall implements StreamSink, MessageSender {
  #handler: StreamHandler | null = null;
  #messages = 0;
  readonly #order = new MessageOrder(this.method.output, this);
  readonly #long = new LongMessageSender(this.session, this.stream, this.memory);

  /** Opens the stream of the service. Apart from the constructor, since the service may answer at once. */
  open(): void {
    try {
      this.#handler = this.session.server.target.stream(this.method, this, this);
    } catch (error) {
      this.fail(error);
    }
  }

  /** A stream may be idle for as long as it likes, unless it must begin with its only message. */
  override get settled(): boolean {
    return this.over || this.method.kind !== 'server-stream' || this.#messages > 0;
  }

  protected override get isWithinMessage(): boolean {
    return this.#long.isWithinMessage;
  }

  send(message: object): boolean {
    if (this.over) return false;
    const frame = this.#order.busy ? null : lastFrame.reuse(this.method.output, message);
    const hasRoom = frame === null ? this.#order.send(message) : this.#sendFrame(frame);
    if (!hasRoom) this.stream.pauseReading();
    return hasRoom;
  }

  end(error?: unknown): void {
    this.#order.end(() => {
      if (this.over) return;
      if (error === undefined && !this.stream.headersSent) this.stream.sendHeaders(HEADERS);
      this.finish(error === undefined ? undefined : toRpcError(error));
    });
  }

  sendShort(message: object, bytes: number): boolean {
    return this.#sendFrame(lastFrame.encode(this.method.output, message, bytes));
  }

  #sendFrame(frame: Uint8Array): boolean {
    if (!this.stream.headersSent) this.stream.sendHeaders(HEADERS);
    this.session.sent(frame.length);
    return this.stream.sendData(frame);
  }

  async sendLong(message: object): Promise<boolean> {
    let covered = 0;
    const cover = (bytes: number): void => {
      covered = this.memory.cover(bytes);
    };
    try {
      return await this.#long.send(new AnswerPieces(this.method.output, message), () => this.over, cover);
    } catch (error) {
      if (!(error instanceof RpcError)) this.logDefect(error);
      this.fail(error);
      return false;
    } finally {
      this.memory.give(covered);
    }
  }

  onRoom(): void {
    if (this.over) return;
    this.stream.resumeReading();
    this.#handler?.onDrain();
  }

  override onWritable(): void {
    if (this.#order.busy) this.#long.resume();
    else this.onRoom();
  }

  protected override onMessage(payload: Uint8Array): void {
    this.#messages += 1;
    if (this.method.kind === 'server-stream' && this.#messages > 1) this.memory.dropRequest();
    else this.#handler?.onMessage(decodeMessage(this.method, payload, this.memory));
  }

  protected override onHalfClose(): void {
    if (this.method.kind === 'server-stream' && this.#messages === 0) {
      this.fail(new RpcError(StatusCode.UNIMPLEMENTED, 'this request has one message; here is none'));
    } else {
      this.#handler?.onHalfClose();
    }
  }

  protected override onGone(): void {
    this.#long.resume();
    const handler = this.#handler;
    this.#handler = null;
    try {
      handler?.onClose();
    } finally {
      this.memory.release();
    }
  }
}
