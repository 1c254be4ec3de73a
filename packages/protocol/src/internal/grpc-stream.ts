// The response messages of one gRPC call. They are buffered, up to a limit, until the caller takes them.
import type { ClientHttp2Stream } from 'node:http2';
import { withTimeout } from '@understudy/waiting';
import { RpcError } from '../errors/rpc-error.js';
import { StatusCode, toStatusCode } from '../errors/status-code.js';
import { decodeGrpcStatusText } from '../grpc/grpc-headers.js';
import { type GrpcEnd, type GrpcListener, readGrpcResponse } from './grpc-response.js';

/** `take` stops adding messages to a batch at this size. */
const BATCH_BYTES = 1024 * 1024;

export class GrpcStream implements GrpcListener {
  readonly #stream: ClientHttp2Stream;
  readonly #maxBufferedBytes: number;
  readonly #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;
  /** Undefined while the call is open; null if it succeeded. */
  #end: RpcError | null | undefined;
  #wake: () => void = () => undefined;

  constructor(stream: ClientHttp2Stream, maxMessageBytes: number, maxBufferedBytes: number) {
    this.#stream = stream;
    this.#maxBufferedBytes = maxBufferedBytes;
    readGrpcResponse(stream, maxMessageBytes, this);
  }

  get isOver(): boolean {
    return this.#end !== undefined;
  }

  /**
   * The next messages; none if `timeoutMs` passes first, and null at the end.
   * @throws RpcError after the messages that came before the failure
   */
  async take(timeoutMs?: number): Promise<Uint8Array[] | null> {
    if (this.#buffered.length === 0 && this.#end === undefined) await withTimeout(this.#nextEvent(), timeoutMs);
    if (this.#buffered.length === 0 && this.#end !== undefined) {
      if (this.#end === null) return null;
      throw this.#end;
    }
    let [count, bytes] = [0, 0];
    while (count < this.#buffered.length && bytes < BATCH_BYTES)
      bytes += (this.#buffered[count++] as Uint8Array).length;
    this.#bufferedBytes -= bytes;
    if (this.#bufferedBytes < this.#maxBufferedBytes) this.#stream.resume();
    return this.#buffered.splice(0, count);
  }

  close(): void {
    this.#stream.destroy();
  }

  #nextEvent(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  onMessage(message: Uint8Array): void {
    // A small view would keep the whole chunk in memory.
    this.#buffered.push(message.length < Buffer.poolSize ? Buffer.from(message) : message);
    this.#bufferedBytes += message.length;
    if (this.#bufferedBytes >= this.#maxBufferedBytes) this.#stream.pause();
    this.#wake();
  }

  onEnd(end: GrpcEnd): void {
    this.#end = errorOf(end);
    if (end.kind === 'not-grpc' || end.kind === 'bad-message') this.close();
    this.#wake();
  }
}

/** The error for a failure of the connection, as opposed to a status from the server. */
export function unavailable(cause: Error | string): RpcError {
  if (typeof cause === 'string') return new RpcError(StatusCode.UNAVAILABLE, cause);
  const { message, code = '', reason } = cause as NodeJS.ErrnoException & { reason?: string };
  return new RpcError(StatusCode.UNAVAILABLE, reason ?? (message || code), { cause });
}

function errorOf(end: GrpcEnd): RpcError | null {
  if (end.kind === 'ok') return null;
  if (end.kind === 'status') return new RpcError(toStatusCode(Number(end.status)), decodeGrpcStatusText(end.message));
  if (end.kind === 'not-grpc') return unavailable(`the answer is HTTP ${end.httpStatus}, not gRPC`);
  const { cause } = end;
  return unavailable(cause?.cause instanceof Error ? cause.cause : (cause ?? 'the connection was closed'));
}
