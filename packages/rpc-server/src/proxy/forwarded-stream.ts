/**
 * Connects one HTTP/2 stream of a client to a stream to a member: headers, body and trailers are forwarded in both
 * directions, and when one stream ends, so does the other. Neither side is read faster than the other accepts data.
 */
import { FORWARDED_HEADER } from '../http/forwarded.js';
import { encodeFields } from '../http2/hpack-encoder.js';
import type { ClientRequest, FieldSink, Http2Client } from '../http2/http2-client.js';
import { ErrorCode } from '../http2/http2-errors.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { MessageBoundary } from './message-boundary.js';

export class ForwardedStream implements ClientRequest {
  /** How far the answer has been forwarded, if it is gRPC. */
  readonly answer = new MessageBoundary();
  readonly #stream: Http2Stream;
  readonly #headers: HeaderMap;
  /** The value of `FORWARDED_HEADER`. */
  readonly #mark: string;
  /** Ends the answer with UNAVAILABLE, also if the member has sent a part of it. */
  readonly #refuse: (text: string) => void;
  #member: Http2Client | null = null;
  #call: Http2Stream | null = null;
  /** The body until there is a call to the member; the client's window limits it. */
  #waiting: Buffer[] = [];

  /** Sets the listener of `stream`. */
  constructor(stream: Http2Stream, headers: HeaderMap, mark: string, refuse: (text: string) => void) {
    this.#stream = stream;
    this.#headers = headers;
    this.#mark = mark;
    this.#refuse = refuse;
    stream.pauseReading();
    stream.listener = {
      onData: (chunk) => this.#send(chunk),
      onEnd: () => this.#call?.end(),
      onWritable: () => this.#call?.resumeReading(),
      onClose: () => this.#cancel(),
    };
  }

  begin(member: Http2Client): void {
    if (this.#stream.closed) return;
    this.#member = member;
    if (member.acceptsRequests) member.request(this);
    else this.#refuse(`the member at ${member.target.host} was not asked: the connection is closing`);
  }

  /** To be called if no member accepts a connection. */
  fail(text: string): void {
    if (!this.#stream.closed) this.#refuse(text);
  }

  // ---- the request ----

  get method(): string {
    return this.#headers[':method'] ?? 'GET';
  }

  get path(): string {
    return this.#headers[':path'] ?? '/';
  }

  get hasBody(): boolean {
    return !this.#stream.remoteEnded || this.#waiting.length > 0;
  }

  writeFields(block: FieldSink): void {
    for (const name in this.#headers) {
      // The origin was checked here, and the host is the standby's.
      if (name.startsWith(':') || name === 'origin' || name === 'host') continue;
      block.add(name, this.#headers[name] ?? '');
    }
    block.add(FORWARDED_HEADER, this.#mark);
  }

  onOpen(call: Http2Stream): void {
    this.#call = call;
    let hasRoom = true;
    for (const chunk of this.#waiting) hasRoom = call.sendData(chunk);
    this.#waiting = [];
    if (this.#stream.remoteEnded) call.end();
    else if (hasRoom) this.#stream.resumeReading();
  }

  onWritable(): void {
    this.#stream.resumeReading();
  }

  #send(chunk: Buffer): void {
    if (this.#call === null) this.#waiting.push(chunk);
    else if (!this.#call.sendData(chunk)) this.#stream.pauseReading();
  }

  #cancel(): void {
    this.#waiting = [];
    if (this.#call === null) this.#member?.withdraw(this);
    else this.#call.reset();
  }

  // ---- the member's answer ----

  onHeaders(headers: HeaderMap, endStream: boolean): void {
    if (this.#stream.headersSent) this.#stream.end(encodeFields(headers));
    else this.#stream.sendHeaders(encodeFields(headers), endStream);
  }

  onData(chunk: Buffer): void {
    this.answer.push(chunk);
    if (!this.#stream.sendData(chunk)) this.#call?.pauseReading();
  }

  onEnd(): void {
    this.#stream.end();
  }

  onClose(code: ErrorCode): void {
    const stream = this.#stream;
    if (stream.closed || stream.localEnded) return;
    // A member that stops refuses the calls that cross its GOAWAY. Clients of gRPC repeat such a call by themselves.
    const forwardsReset = stream.headersSent ? code !== ErrorCode.NO_ERROR : code === ErrorCode.REFUSED_STREAM;
    if (forwardsReset) stream.reset(code);
    // Clients of etcd open a watch again after UNAVAILABLE, but not after a stream was reset with CANCEL.
    else this.#refuse(`the member at ${this.#member?.target.host} does not answer`);
  }
}
