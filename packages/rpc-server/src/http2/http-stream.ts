/**
 * Plain HTTP on an HTTP/2 stream, which clients may choose over TLS. Its request and response have those parts of
 * Node's that our handlers use, so that the same handlers serve JSON and probes over HTTP/1.1 and HTTP/2.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable, Writable } from 'node:stream';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { encodeFields } from './hpack-encoder.js';
import type { Http2Stream, StreamListener } from './http2-stream.js';
import type { HeaderMap } from './request-headers.js';

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

/** Headers that only HTTP/1.1 connections have. */
const NOT_SENT: ReadonlySet<string> = new Set(['connection', 'keep-alive', 'transfer-encoding', 'upgrade']);
/** Headers with characters that are not allowed are left out. */
const BAD_VALUE = /[^\t\x20-\x7e\x80-\xff]/;

export function serveHttpStream(stream: Http2Stream, headers: HeaderMap, handler: Handler, client = 'unknown'): void {
  const request = new HttpStreamRequest(stream, headers, client);
  const response = new HttpStreamResponse(stream, headers[':method'] === 'HEAD');
  let started = false;
  // The handler starts with the body, and not before: an answer ends the stream, and the body would stay unchecked.
  const start = (): void => {
    if (started) return;
    started = true;
    // The casts are sound: our handlers use only what these classes have.
    handler(request as unknown as IncomingMessage, response as unknown as ServerResponse);
  };
  const listener: StreamListener = {
    onData: (chunk) => {
      start();
      request.receive(chunk);
    },
    onEnd: () => {
      start();
      request.finish();
    },
    onWritable: () => response.resumeWriting(),
    onClose: () => {
      request.cut();
      response.destroy();
    },
  };
  stream.listener = listener;
}

class HttpStreamRequest extends Readable {
  readonly httpVersion = '2.0';
  readonly method: string;
  readonly url: string;
  readonly clientAddress: string;
  readonly memory: ConnectionMemory | null;
  readonly headers: Record<string, string>;
  /** True once the whole body has been received. */
  complete = false;
  readonly #stream: Http2Stream;

  constructor(stream: Http2Stream, headers: HeaderMap, client: string) {
    super();
    this.clientAddress = client;
    this.memory = stream.connection.output.memory;
    this.#stream = stream;
    this.method = headers[':method'] ?? 'GET';
    this.url = headers[':path'] ?? '/';
    const { ':authority': authority, ...fields } = headers;
    const host = authority === undefined ? {} : { host: authority };
    this.headers = Object.fromEntries(
      Object.entries({ ...fields, ...host }).filter(([name]) => !name.startsWith(':')),
    ) as Record<string, string>;
    // The reader is notified by 'close'.
    this.on('error', () => undefined);
  }

  override _read(): void {
    this.#stream.resumeReading();
  }

  receive(chunk: Buffer): void {
    if (!this.destroyed && !this.push(chunk)) this.#stream.pauseReading();
  }

  finish(): void {
    this.complete = true;
    if (!this.destroyed) this.push(null);
  }

  cut(): void {
    if (!this.complete) this.destroy();
  }
}

class HttpStreamResponse extends Writable {
  statusCode = 200;
  headersSent = false;
  readonly #stream: Http2Stream;
  readonly #withoutBody: boolean;
  readonly #headers = new Map<string, string>();
  #waiting: (() => void) | null = null;

  constructor(stream: Http2Stream, withoutBody: boolean) {
    super();
    this.#stream = stream;
    this.#withoutBody = withoutBody;
    this.on('error', () => undefined);
  }

  setHeader(name: string, value: string | number | readonly string[]): this {
    this.#headers.set(name.toLowerCase(), String(value));
    return this;
  }

  getHeader(name: string): string | undefined {
    return this.#headers.get(name.toLowerCase());
  }

  removeHeader(name: string): void {
    this.#headers.delete(name.toLowerCase());
  }

  writeHead(status: number, headers: Readonly<Record<string, string | number>> = {}): this {
    this.statusCode = status;
    for (const [name, value] of Object.entries(headers)) this.setHeader(name, value);
    this.flushHeaders();
    return this;
  }

  flushHeaders(): void {
    if (this.headersSent) return;
    this.headersSent = true;
    const fields = [...this.#headers].filter(([name, value]) => !NOT_SENT.has(name) && !BAD_VALUE.test(value));
    this.#stream.sendHeaders(encodeFields({ ':status': String(this.statusCode), ...Object.fromEntries(fields) }));
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.flushHeaders();
    if (this.#withoutBody || this.#stream.sendData(chunk)) done();
    else this.#waiting = done;
  }

  override _final(done: () => void): void {
    this.flushHeaders();
    this.#stream.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#waiting = null;
    if (!this.writableFinished) this.#stream.reset();
    done(error);
  }

  resumeWriting(): void {
    const done = this.#waiting;
    this.#waiting = null;
    done?.();
  }
}
