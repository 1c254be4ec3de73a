// The answers of one gRPC call. They are received at once and wait here, up to a limit, until they are taken.
import type { ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { decodeGrpcStatusText, GrpcMessageReader, RpcError, StatusCode, toStatusCode } from '@understudy/protocol';

/** etcd sends no more. */
const MAX_MESSAGE_BYTES = 2 ** 31 - 1;
const TAKEN_BYTES = 1024 * 1024;

export class GrpcStream {
  readonly #stream: ClientHttp2Stream;
  readonly #maxWaitingBytes: number;
  readonly #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  /** Undefined while it is open; null if it has ended well. */
  #end: RpcError | null | undefined;
  #wake: () => void = () => undefined;

  constructor(stream: ClientHttp2Stream, maxWaitingBytes: number) {
    this.#stream = stream;
    this.#maxWaitingBytes = maxWaitingBytes;
    // The status is in the trailers, or in the headers of an answer that has nothing else.
    const fields: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(fields, more));
    const reader = new GrpcMessageReader(MAX_MESSAGE_BYTES);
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
    if (this.#waiting.length === 0 && this.#end === undefined) await this.#news(timeoutMs);
    if (this.#waiting.length === 0 && this.#end !== undefined) {
      if (this.#end === null) return null;
      throw this.#end;
    }
    let [count, bytes] = [0, 0];
    while (count < this.#waiting.length && bytes < TAKEN_BYTES) bytes += (this.#waiting[count++] as Uint8Array).length;
    this.#waitingBytes -= bytes;
    if (this.#waitingBytes < this.#maxWaitingBytes) this.#stream.resume();
    return this.#waiting.splice(0, count);
  }

  close(): void {
    this.#stream.destroy();
  }

  #news(timeoutMs: number | undefined): Promise<void> {
    return new Promise((resolve) => {
      const timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  #add(message: Uint8Array): void {
    // A small view would keep the whole chunk in memory.
    this.#waiting.push(message.length < Buffer.poolSize ? Buffer.from(message) : message);
    this.#waitingBytes += message.length;
    if (this.#waitingBytes >= this.#maxWaitingBytes) this.#stream.pause();
    this.#wake();
  }

  #finish(end: RpcError | null): void {
    if (this.#end === undefined) this.#end = end;
    this.#wake();
  }
}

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
