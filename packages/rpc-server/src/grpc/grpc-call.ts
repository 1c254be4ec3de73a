/**
 * One gRPC call on its HTTP/2 stream: splits the request into messages, reports when the caller has disconnected, and
 * ends the answer with its status. `unary-call.ts` and `streaming-call.ts` have the two kinds of calls.
 */
import { gunzipSync } from 'node:zlib';
import {
  AuthService,
  etcdErrorName,
  etcdErrors,
  GrpcMessageReader,
  type MethodDescriptor,
  ProtocolError,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import { startDeadline } from '../calls/deadline-timer.js';
import { toRpcError } from '../calls/errors.js';
import type { Call, Caller } from '../calls/service-table.js';
import type { Http2Stream, StreamListener } from '../http2/http2-stream.js';
import { Arrival } from '../memory/arrival.js';
import { CallAccount } from '../memory/call-account.js';
import { PROTOBUF_FACTOR, TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { failAnswer, OK_TRAILERS, type Status } from './grpc-answer.js';
import type { GrpcConnection } from './grpc-connection.js';
import type { GrpcHeaders } from './grpc-request.js';

/** The precision of deadlines, which are rounded up, so that many calls share a timer list. */
const DEADLINE_STEP_MS = 64;

export abstract class GrpcCall implements Call, StreamListener {
  readonly method: MethodDescriptor;
  readonly timeoutMs: number | undefined;
  readonly client: string;
  readonly token: string | undefined;
  readonly commonName: string | undefined;
  readonly loginRefusal: string | undefined;
  readonly certificate: Call['certificate'];
  readonly forwardedBy: string | undefined;
  readonly requireLeader: boolean;
  readonly trace: Call['trace'];
  readonly memory: CallAccount;
  raw: Uint8Array | null = null;
  identity: Caller | null | undefined = undefined;
  arrivedMs: number | undefined = undefined;
  /** When the call began, on the server's clock. */
  readonly startedTick: number;

  protected readonly session: GrpcConnection;
  protected readonly stream: Http2Stream;
  /** The answer is complete, or the caller has disconnected. */
  protected over = false;
  readonly #compressed: boolean;
  readonly #reader: GrpcMessageReader;
  readonly #onMessage = (payload: Uint8Array, compressed: boolean): void => this.#message(payload, compressed);
  /** Made for the first message that comes in several frames. */
  #arrival: Arrival | null = null;
  #isGone = false;
  #controller: AbortController | null = null;
  #deadline: NodeJS.Timeout | undefined;

  constructor(session: GrpcConnection, stream: Http2Stream, head: GrpcHeaders) {
    this.session = session;
    this.stream = stream;
    this.method = head.method;
    this.timeoutMs = head.timeoutMs;
    this.client = session.client;
    this.token = head.token;
    this.requireLeader = head.requireLeader;
    this.trace = head.trace;
    const login = head.forwardedBy === undefined ? session.ownLogin : session.forwardedLogin;
    this.commonName = login?.commonName;
    this.loginRefusal = login?.loginRefusal;
    this.certificate = login?.certificate;
    this.forwardedBy = head.forwardedBy;
    this.memory = new CallAccount(session.memory);
    this.startedTick = session.server.tick;
    this.#compressed = head.encoding === 'gzip';
    this.#reader = new GrpcMessageReader(session.server.maxMessageBytes);
    if (head.timeoutMs !== undefined) this.#setDeadline(head.timeoutMs);
  }

  get id(): number {
    return this.stream.id;
  }

  get signal(): AbortSignal {
    if (this.#controller === null) {
      this.#controller = new AbortController();
      if (this.over) this.#controller.abort();
    }
    return this.#controller.signal;
  }

  /** True if nothing more is expected from the client: a whole request has arrived, or the call is over. */
  abstract get settled(): boolean;
  /** True if a message of the answer is sent only in part. */
  protected abstract get isWithinMessage(): boolean;
  /** `heldBytes` were taken while the message arrived. */
  protected abstract onMessage(payload: Uint8Array, heldBytes: number): void;
  protected abstract onHalfClose(): void;
  /** The caller disconnected, or its deadline has passed. Called at most once. */
  protected abstract onGone(): void;
  abstract onWritable(): void;

  /** Ends the call with a status, after everything that was already sent. */
  fail(error: unknown): void {
    if (!this.over) this.finish(toRpcError(error));
  }

  /** The status to end with; undefined is success. */
  protected finish(status: Status | undefined): void {
    this.over = true;
    if (status === undefined) this.stream.end(OK_TRAILERS);
    else failAnswer(this.stream, this.#forClient(status), this.isWithinMessage);
    // The certificate is checked once for a connection. On a new one it may pass, since files are replaced at any time.
    if (status !== undefined && status.text === this.loginRefusal) this.session.drain();
  }

  /**
   * etcd's Go client logs in whenever it resumes a watch. If that login fails with one of etcd's own texts, the client
   * loses the code, and ends the watch for good. With any other text it tries again. A caller that requires a leader
   * has asked for the end.
   */
  #forClient(status: Status): Status {
    const { code, text } = status;
    if (code !== StatusCode.UNAVAILABLE || this.method.path !== AuthService.methods.authenticate.path) return status;
    if (etcdErrorName(text) === undefined || (this.requireLeader && text === etcdErrors.noLeader.text)) return status;
    return { code, text: `understudy: the login has failed, and may be retried: ${text}` };
  }

  protected logDefect(error: unknown): void {
    this.session.onDefect(error, this.method.path);
  }

  onData(chunk: Buffer): void {
    if (this.over) return;
    try {
      this.#reader.push(chunk, this.#onMessage);
      const { awaitedBytes } = this.#reader;
      if (awaitedBytes <= TINY_MESSAGE_BYTES || this.over) return;
      this.#arrival ??= new Arrival(this.memory);
      if (!this.#arrival.needs(PROTOBUF_FACTOR * awaitedBytes)) throw this.memory.refusal();
    } catch (error) {
      if (!(error instanceof RpcError) && !(error instanceof ProtocolError)) this.logDefect(error);
      this.fail(error);
    }
  }

  onEnd(): void {
    if (this.over) return;
    if (this.#reader.complete) this.onHalfClose();
    else this.fail(new ProtocolError('truncated', 'the request ends within a message'));
  }

  onClose(): void {
    this.session.forget(this);
    this.#arrival?.end();
    clearTimeout(this.#deadline);
    this.#gone();
  }

  #message(payload: Uint8Array, compressed: boolean): void {
    if (this.over) return;
    this.session.received(payload.length);
    const heldBytes = this.#arrival?.bytes ?? 0;
    this.#arrival?.end();
    const message = compressed ? this.#inflated(payload) : payload;
    this.onMessage(message, heldBytes);
  }

  #inflated(payload: Uint8Array): Uint8Array {
    const { maxMessageBytes } = this.session.server;
    if (!this.#compressed) {
      throw new ProtocolError('bad-frame', 'a compressed message in a request without grpc-encoding');
    }
    try {
      return gunzipSync(payload, { maxOutputLength: maxMessageBytes });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') {
        throw new ProtocolError('bad-frame', 'a compressed message that is not gzip', { cause: error });
      }
      const text = `grpc: received message after decompression larger than max ${maxMessageBytes}`;
      throw new ProtocolError('too-large', text);
    }
  }

  #setDeadline(timeoutMs: number): void {
    const rounded = Math.ceil(timeoutMs / DEADLINE_STEP_MS) * DEADLINE_STEP_MS;
    this.#deadline = startDeadline(rounded, () => {
      this.fail(new RpcError(StatusCode.DEADLINE_EXCEEDED, etcdErrors.deadlineExceeded.text));
      this.#gone();
    });
    // Node then keeps the timer list between calls. The socket keeps the process alive.
    this.#deadline?.unref();
  }

  #gone(): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.over = true;
    this.#controller?.abort();
    this.memory.abandon();
    try {
      this.onGone();
    } catch (error) {
      this.logDefect(error);
    }
  }
}
