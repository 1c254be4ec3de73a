/**
 * Connects one HTTP/2 stream of a client to a stream to a member: headers, body and trailers are forwarded in both
 * directions, and when one stream ends, so does the other. Neither side is read faster than the other accepts data.
 */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { encodeFields, type Fields } from '../http2/hpack-encoder.js';
import type { ErrorCode } from '../http2/http2-errors.js';
import type { Http2Stream, StreamListener } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import type { MemberSession } from './dial-member.js';

export class ForwardedStream implements StreamListener {
  readonly #stream: Http2Stream;
  readonly #headers: HeaderMap;
  /** Ends the answer with UNAVAILABLE, also if the member has sent a part of it. */
  readonly #refuse: (text: string) => void;
  #call: ClientHttp2Stream | null = null;
  /** The body until there is a call to the member; the client's window limits it. */
  #waiting: Buffer[] = [];
  #requestEnded = false;
  #answerEnded = false;
  #trailers: IncomingHttpHeaders | null = null;

  constructor(stream: Http2Stream, headers: HeaderMap, refuse: (text: string) => void) {
    this.#stream = stream;
    this.#headers = headers;
    this.#refuse = refuse;
    stream.pauseReading();
  }

  begin({ session, target }: MemberSession): void {
    if (this.#stream.closed) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    const endStream = this.#requestEnded && waiting.length === 0;
    let call: ClientHttp2Stream;
    try {
      call = session.request(onwardHeaders(this.#headers, target), { endStream });
    } catch (error) {
      this.#refuse(`the member at ${target.host} was not asked: ${(error as Error).message}`);
      return;
    }
    this.#call = call;
    this.#listen(call, session, target);
    for (const chunk of waiting) call.write(chunk);
    if (this.#requestEnded && !endStream) call.end();
    if (!call.writableNeedDrain) this.#stream.resumeReading();
  }

  /** To be called if no member accepts a connection. */
  fail(text: string): void {
    if (!this.#stream.closed) this.#refuse(text);
  }

  // ---- events of the client's stream ----

  onData(chunk: Buffer): void {
    if (this.#call === null) this.#waiting.push(chunk);
    else if (!this.#call.write(chunk)) this.#stream.pauseReading();
  }

  onEnd(): void {
    this.#requestEnded = true;
    this.#call?.end();
  }

  onWritable(): void {
    this.#call?.resume();
  }

  onClose(): void {
    this.#waiting = [];
    if (this.#call !== null && !this.#call.closed) this.#call.close(constants.NGHTTP2_CANCEL);
  }

  // ---- events of the member's stream ----

  #listen(call: ClientHttp2Stream, session: ClientHttp2Session, target: URL): void {
    const stream = this.#stream;
    call.on('response', (answer, flags) => {
      const last = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
      this.#answerEnded = last;
      stream.sendHeaders(encodeFields(fieldsOf(answer)), last);
    });
    call.on('data', (chunk: Buffer) => {
      if (!stream.sendData(chunk)) call.pause();
    });
    call.on('trailers', (trailers) => {
      this.#trailers = trailers;
    });
    call.on('end', () => {
      // 'end' is also emitted for a stream that was reset.
      if (this.#answerEnded || call.rstCode !== constants.NGHTTP2_NO_ERROR || !stream.headersSent) return;
      this.#answerEnded = true;
      stream.end(this.#trailers === null ? null : encodeFields(fieldsOf(this.#trailers)));
    });
    call.on('drain', () => stream.resumeReading());
    // An error is followed by 'close', which ends the client's stream.
    call.on('error', () => undefined);
    call.on('close', () => {
      if (stream.closed || this.#answerEnded) return;
      // A member that stops refuses the calls that cross its GOAWAY. Clients of gRPC repeat such a call by themselves.
      const isRefused = call.rstCode === constants.NGHTTP2_REFUSED_STREAM && !stream.headersSent;
      // Clients of etcd open a watch again after UNAVAILABLE, but not after a stream was reset with CANCEL.
      if (!isRefused && (!stream.headersSent || session.destroyed))
        this.fail(`the member at ${target.host} does not answer`);
      else stream.reset((call.rstCode || constants.NGHTTP2_CANCEL) as ErrorCode);
    });
  }
}

function onwardHeaders(headers: HeaderMap, target: URL): OutgoingHttpHeaders {
  const { origin: _checkedHere, host: _ofStandby, ...kept } = headers;
  return {
    ...kept,
    ':authority': target.host,
    ':scheme': target.protocol.slice(0, -1),
  };
}

function fieldsOf(headers: IncomingHttpHeaders): Fields {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
  );
}
