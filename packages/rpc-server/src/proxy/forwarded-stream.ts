/**
 * Connects one HTTP/2 stream of a client to a stream to a member: headers, body and trailers are forwarded in both
 * directions, and when one stream ends, so does the other. Neither side is read faster than the other accepts data.
 * A gRPC call that gets no status from the member fails with UNAVAILABLE, whatever a proxy in between has sent.
 */
import {
  findMethodByHttpPath,
  findMethodByPath,
  GRPC_PREFIX_BYTES,
  type MethodDescriptor,
  StatusCode,
} from '@understudy/protocol';
import { failAnswer } from '../grpc/grpc-answer.js';
import { isGrpcContentType, isGrpcRequest } from '../grpc/grpc-request.js';
import { corsHeaders } from '../http/admit-request.js';
import { FORWARDED_HEADER } from '../http/forwarded.js';
import { pathOf } from '../http/http-request.js';
import { unavailableBody } from '../http/unavailable.js';
import { encodeFields } from '../http2/hpack-encoder.js';
import type { ClientRequest, FieldSink, Http2Client } from '../http2/http2-client.js';
import { ErrorCode } from '../http2/http2-errors.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { CallAccount } from '../memory/call-account.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { CHAIN_HEADER } from '../tls/certificate-relay.js';

/** The connection of the client that a forwarded stream belongs to. */
export interface StreamOwner {
  /** The value of `FORWARDED_HEADER`. */
  readonly mark: string;
  readonly isStopping: boolean;
  readonly memory: ConnectionMemory;
  /** The client cannot take all of an answer now. */
  throttle(): void;
}

const HTTP_UNAVAILABLE = { ':status': '503', 'retry-after': '1', 'x-content-type-options': 'nosniff' };
/** Memory is taken for at most this much of a request ahead of its arrival: the member refuses one that is too long. */
const MAX_AHEAD_BYTES = 2 * 1024 * 1024;

export class ForwardedStream implements ClientRequest {
  /** How far the answer has been forwarded; null if the request is not gRPC. */
  readonly #messages: MessageBoundary | null;
  readonly #stream: Http2Stream;
  readonly #headers: HeaderMap;
  readonly #owner: StreamOwner;
  #member: Http2Client | null = null;
  #call: Http2Stream | null = null;
  /** The body until there is a call to the member; the client's window limits it. */
  #waiting: Buffer[] = [];
  readonly #memory: CallAccount;
  readonly #method: MethodDescriptor | undefined;
  /** How far the request has arrived; null if it is not gRPC. */
  readonly #requests: MessageBoundary | null;
  /** The bytes of the request that have memory, and have not arrived yet. */
  #aheadBytes = 0;

  /** Sets the listener of `stream`. */
  constructor(stream: Http2Stream, headers: HeaderMap, owner: StreamOwner) {
    this.#stream = stream;
    this.#headers = headers;
    this.#owner = owner;
    this.#messages = isGrpcRequest(headers) ? new MessageBoundary() : null;
    this.#requests = this.#messages && new MessageBoundary();
    this.#method = this.#messages ? findMethodByPath(this.path) : findMethodByHttpPath(pathOf({ url: this.path }));
    this.#memory = new CallAccount(owner.memory);
    stream.pauseReading();
    stream.listener = {
      onData: (chunk) => this.#send(chunk),
      onEnd: () => this.#call?.end(),
      onWritable: () => this.#call?.resumeReading(),
      onClose: () => this.#cancel(),
    };
  }

  /** Returns false if it has refused the call for lack of memory. */
  admit(): boolean {
    let headerBytes = 0;
    for (const name in this.#headers) headerBytes += name.length + (this.#headers[name]?.length ?? 0);
    if (this.#memory.open(this.#method, headerBytes)) return true;
    this.refuse();
    return false;
  }

  /** Refuses the call for lack of memory. The member has no whole request yet, so nothing has changed. */
  refuse(): void {
    this.#end(this.#memory.refusal().text, '');
    this.#cancel();
  }

  begin(member: Http2Client): void {
    if (this.#stream.closed || this.#stream.localEnded) return;
    this.#member = member;
    if (member.acceptsRequests) member.request(this);
    else this.fail(`the member at ${member.target.host} was not asked: the connection is closing`);
  }

  /** Ends the answer as unavailable. After a part of the answer, only gRPC has a form for that. */
  fail(text: string): void {
    this.#end(text, 'etcdserver: ');
  }

  #end(text: string, grpcPrefix: string): void {
    const stream = this.#stream;
    if (stream.closed || stream.localEnded) return;
    if (this.#messages !== null) {
      failAnswer(
        stream,
        { code: StatusCode.UNAVAILABLE, text: `${grpcPrefix}${text}` },
        this.#messages.isWithinMessage,
      );
    } else if (stream.headersSent) stream.reset();
    else this.#answerUnavailable(text);
  }

  #answerUnavailable(text: string): void {
    const { contentType, body } = unavailableBody(this.path, text);
    const isHead = this.method === 'HEAD';
    this.#sendHeaders({ ...HTTP_UNAVAILABLE, 'content-type': contentType }, isHead);
    if (isHead) return;
    this.#stream.sendData(Buffer.from(body));
    this.#stream.end();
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
      if (name.startsWith(':') || name === 'origin' || name === 'host' || name === CHAIN_HEADER) continue;
      block.add(name, this.#headers[name] ?? '');
    }
    block.add(FORWARDED_HEADER, this.#owner.mark);
  }

  onOpen(call: Http2Stream): void {
    this.#call = call;
    call.pair(this.#stream);
    let hasRoom = true;
    for (const chunk of this.#waiting) hasRoom = call.sendData(chunk);
    this.#waiting = [];
    if (this.#stream.remoteEnded) call.end();
    if (hasRoom) this.onWritable();
  }

  onWritable(): void {
    this.#passedOn();
    this.#stream.resumeReading();
  }

  #send(chunk: Buffer): void {
    if (this.#stream.localEnded) return;
    if (!this.#hold(chunk)) this.refuse();
    else if (this.#call === null) this.#waiting.push(chunk);
    else if (this.#call.sendData(chunk)) this.#passedOn();
    else this.#stream.pauseReading();
  }

  /** Takes memory for the chunk, and for the rest of its message if that has stated its length. */
  #hold(chunk: Buffer): boolean {
    this.#requests?.push(chunk);
    const stated = this.#requests?.missingBytes ?? this.#stream.awaitedBytes ?? 0;
    const ahead = Math.min(stated, MAX_AHEAD_BYTES);
    const bytes = Math.max(0, chunk.length + ahead - this.#aheadBytes);
    // A lease renewal that can be passed on at once needs no memory.
    const isFree = this.#aheadBytes === 0 && bytes <= TINY_MESSAGE_BYTES && this.#call?.pendingBytes === 0;
    if (isFree) return true;
    if (!this.#memory.holdRequest(bytes)) return false;
    this.#setAhead(ahead);
    return true;
  }

  #setAhead(bytes: number): void {
    const { connection } = this.#memory;
    if (bytes > 0 !== this.#aheadBytes > 0) connection.arriving(bytes > 0 ? 1 : -1);
    else if (bytes > 0) connection.progressed();
    this.#aheadBytes = bytes;
  }

  /** A unary request stays counted until its call ends, since it may wait in the socket to the member. */
  #passedOn(): void {
    if (this.#aheadBytes === 0 && this.#method !== undefined && this.#method.kind !== 'unary')
      this.#memory.dropRequest();
  }

  #cancel(): void {
    this.#waiting = [];
    this.#setAhead(0);
    this.#memory.release();
    if (this.#call === null) this.#member?.withdraw(this);
    else this.#call.reset();
  }

  // ---- the member's answer ----

  onHeaders(headers: HeaderMap, endStream: boolean): void {
    const stream = this.#stream;
    const messages = this.#messages;
    if (stream.headersSent) {
      if (messages !== null && isCutOff(headers, messages)) this.#lost();
      else stream.end(encodeFields(headers));
    } else if (messages === null || beginsGrpc(headers, endStream)) {
      this.#sendHeaders(headers, endStream);
    } else {
      this.fail(`the member at ${this.#member?.target.host} answers with HTTP ${headers[':status']} instead of gRPC`);
    }
  }

  onData(chunk: Buffer): void {
    this.#messages?.push(chunk);
    if (this.#stream.sendData(chunk)) return;
    this.#call?.pauseReading();
    this.#owner.throttle();
  }

  onEnd(): void {
    if (this.#messages === null) this.#stream.end();
    else this.#lost();
  }

  onClose(code: ErrorCode): void {
    // A member that stops refuses the calls that cross its GOAWAY. Clients of gRPC repeat such a call by themselves.
    if (code === ErrorCode.REFUSED_STREAM && !this.#stream.headersSent) this.#stream.reset(code);
    else this.#lost();
  }

  /** The member gets no origin, so it sends no headers of CORS. */
  #sendHeaders(headers: HeaderMap, end: boolean): void {
    const { origin } = this.#headers;
    this.#stream.sendHeaders(
      encodeFields(origin === undefined ? headers : { ...headers, ...corsHeaders(origin) }),
      end,
    );
  }

  /** The member sends nothing more. That is a failure unless the answer is complete. */
  #lost(): void {
    if (this.#stream.localEnded) return;
    this.fail(this.#owner.isStopping ? 'server stopped' : `the member at ${this.#member?.target.host} does not answer`);
  }
}

function beginsGrpc(headers: HeaderMap, endStream: boolean): boolean {
  if (endStream) return headers['grpc-status'] !== undefined;
  return headers[':status'] === '200' && isGrpcContentType(headers['content-type']);
}

/** A proxy may send UNAVAILABLE within a message. */
function isCutOff({ 'grpc-status': status }: HeaderMap, { isWithinMessage }: MessageBoundary): boolean {
  return status === undefined || (isWithinMessage && Number(status) === StatusCode.UNAVAILABLE);
}

/** Follows the length prefixes of gRPC messages in a stream, without keeping the messages. */
class MessageBoundary {
  #prefixBytes = 0;
  /** The rest of the body, once the prefix is complete. */
  #length = 0;

  get isWithinMessage(): boolean {
    return this.#prefixBytes > 0;
  }

  /** The rest of a message whose length is known. */
  get missingBytes(): number {
    return this.#prefixBytes === GRPC_PREFIX_BYTES ? this.#length : 0;
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      if (this.#prefixBytes < GRPC_PREFIX_BYTES) {
        // The first byte is the compression flag.
        if (this.#prefixBytes > 0) this.#length = this.#length * 256 + (chunk[at] as number);
        this.#prefixBytes += 1;
        at += 1;
      } else {
        const skipped = Math.min(this.#length, chunk.length - at);
        this.#length -= skipped;
        at += skipped;
      }
      if (this.#prefixBytes === GRPC_PREFIX_BYTES && this.#length === 0) this.#prefixBytes = 0;
    }
  }
}
