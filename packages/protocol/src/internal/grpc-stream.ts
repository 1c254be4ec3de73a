// The response messages of one gRPC call. They are buffered, up to a limit, until the caller takes them.
import type { ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { withTimeout } from '@understudy/waiting';
import { RpcError } from '../errors/rpc-error.js';
import { StatusCode, toStatusCode } from '../errors/status-code.js';
import { decodeGrpcStatusText } from '../grpc/grpc-headers.js';
import { GrpcMessageReader } from '../grpc/grpc-message-reader.js';

/** `take` stops adding messages to a batch at this size. */
const BATCH_BYTES = 1024 * 1024;

export class GrpcStream {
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
    // The status is in the trailers, or in the headers of a response without a body.
    const fields: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(fields, more));
    const reader = new GrpcMessageReader(maxMessageBytes);
    stream.on('data', (chunk: Buffer) => {
      try {
        if (fields['content-type']?.startsWith('application/grpc')) reader.push(chunk, (message) => this.#add(message));
        else stream.close();
      } catch (error) {
        stream.destroy(error as Error);
      }
    });
    stream.on('error', (error) => this.#finish(unavailable(error.cause instanceof Error ? error.cause : error)));
    for (const event of ['end', 'close']) stream.on(event, () => this.#finish(errorOf(fields)));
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

  #add(message: Uint8Array): void {
    // A small view would keep the whole chunk in memory.
    this.#buffered.push(message.length < Buffer.poolSize ? Buffer.from(message) : message);
    this.#bufferedBytes += message.length;
    if (this.#bufferedBytes >= this.#maxBufferedBytes) this.#stream.pause();
    this.#wake();
  }

  #finish(end: RpcError | null): void {
    if (this.#end === undefined) this.#end = end;
    this.#wake();
  }
}

/** The error for a failure of the connection, as opposed to a status from the server. */
export function unavailable(cause: Error | string): RpcError {
  if (typeof cause === 'string') return new RpcError(StatusCode.UNAVAILABLE, cause);
  const { message, code = '', reason } = cause as NodeJS.ErrnoException & { reason?: string };
  return new RpcError(StatusCode.UNAVAILABLE, reason ?? (message || code), { cause });
}

function errorOf(fields: IncomingHttpHeaders): RpcError | null {
  const status = fields['grpc-status'];
  if (status === '0') return null;
  if (status !== undefined) {
    return new RpcError(toStatusCode(Number(status)), decodeGrpcStatusText(String(fields['grpc-message'] ?? '')));
  }
  const isHttp = fields[':status'] !== undefined && !fields['content-type']?.startsWith('application/grpc');
  return unavailable(isHttp ? `the answer is HTTP ${fields[':status']}, not gRPC` : 'the connection was closed');
}
