/**
 * Parses what a connection receives: the preface, then frames. It checks their form and order (RFC 9113, section 6),
 * and assembles and decodes header blocks. The state of streams is not known here: `Http2Endpoint` checks it. Throws
 * a ConnectionError if the peer breaks the protocol.
 */
import type { FloodLimit } from './flood-limit.js';
import { HeaderList } from './header-list.js';
import { HpackDecoder } from './hpack-decoder.js';
import { ConnectionError, ErrorCode, protocolError } from './http2-errors.js';
import { Flag, FrameReader, FrameType, PREFACE, type Side } from './http2-frames.js';
import { REQUEST_PSEUDO_NAMES } from './request-headers.js';

export interface Http2Events {
  /** A header block is complete: a request, a response, or trailers. */
  onHeaders(streamId: number, headers: HeaderList, endStream: boolean): void;
  /** `payload` is a view; `frameBytes` also has the padding, and is what counts for the windows. */
  onData(streamId: number, payload: Buffer, frameBytes: number, endStream: boolean): void;
  onReset(streamId: number, code: ErrorCode): void;
  /** The peer is about to close the connection, and has not processed streams above `lastStreamId`. */
  onGoAway(lastStreamId: number): void;
  /** The peer's settings, as pairs of identifier and value. */
  onSettings(settings: readonly (readonly [number, number])[]): void;
  onSettingsAck(): void;
  /** `body` has eight bytes. */
  onPing(body: Buffer, ack: boolean): void;
  /** For the window of the connection if `streamId` is 0. */
  onWindowUpdate(streamId: number, bytes: number): void;
}

/** A header block that arrives in several frames. */
interface HeaderBlock {
  readonly streamId: number;
  readonly endStream: boolean;
  readonly pieces: Buffer[];
  bytes: number;
}

/** The limit of a compressed block; the decoded headers have a limit of their own. */
const MAX_HEADER_BLOCK_BYTES = 64 * 1024;
const MAX_HEADER_PIECES = 32;
const PRIORITY_BYTES = 5;
const SETTING_BYTES = 6;
const GOAWAY_BYTES = 8;
const RESPONSE_PSEUDO_NAMES: ReadonlySet<string> = new Set([':status']);

export class Http2Input {
  readonly #events: Http2Events;
  readonly #floodLimit: FloodLimit;
  readonly #maxHeaderListBytes: number;
  readonly #reader = new FrameReader();
  readonly #hpack = new HpackDecoder();
  readonly #pseudoNames: ReadonlySet<string>;
  #prefaceSeen: number;
  #settled = false;
  #stopped = false;
  #headerBlock: HeaderBlock | null = null;

  constructor(side: Side, events: Http2Events, floodLimit: FloodLimit, maxHeaderListBytes: number) {
    this.#events = events;
    this.#floodLimit = floodLimit;
    this.#maxHeaderListBytes = maxHeaderListBytes;
    this.#pseudoNames = side === 'server' ? REQUEST_PSEUDO_NAMES : RESPONSE_PSEUDO_NAMES;
    // Only clients send the preface.
    this.#prefaceSeen = side === 'server' ? 0 : PREFACE.length;
  }

  /** Emits every frame that `chunk` completes. @throws ConnectionError, after which nothing more may be pushed */
  push(chunk: Buffer): void {
    const rest = this.#prefaceSeen < PREFACE.length ? this.#readPreface(chunk) : chunk;
    this.#reader.push(rest, (type, flags, streamId, body) => {
      if (!this.#stopped) this.#onFrame(type, flags, streamId, body);
    });
  }

  /** No more events are emitted, not even for frames that have arrived. */
  stop(): void {
    this.#stopped = true;
  }

  #readPreface(chunk: Buffer): Buffer {
    const taken = Math.min(PREFACE.length - this.#prefaceSeen, chunk.length);
    const expected = PREFACE.subarray(this.#prefaceSeen, this.#prefaceSeen + taken);
    if (!expected.equals(chunk.subarray(0, taken))) throw protocolError('this is not the preface of HTTP/2');
    this.#prefaceSeen += taken;
    return chunk.subarray(taken);
  }

  #onFrame(type: number, flags: number, streamId: number, body: Buffer): void {
    if (this.#headerBlock !== null && type !== FrameType.CONTINUATION) {
      throw protocolError('another frame within a header block');
    }
    if (!this.#settled && type !== FrameType.SETTINGS) throw protocolError('the first frame must be SETTINGS');
    switch (type) {
      case FrameType.DATA:
        this.#events.onData(streamId, unpadded(flags, body), body.length, endsStream(flags));
        break;
      case FrameType.HEADERS:
        this.#onHeaders(flags, streamId, body);
        break;
      case FrameType.CONTINUATION:
        this.#onContinuation(flags, streamId, body);
        break;
      case FrameType.RST_STREAM:
        mustHave(4, body, 'a reset');
        this.#events.onReset(streamId, body.readUInt32BE(0) as ErrorCode);
        break;
      case FrameType.SETTINGS:
        this.#onSettings(flags, streamId, body);
        break;
      case FrameType.PING:
        if (streamId !== 0) throw protocolError('a ping on a stream');
        mustHave(8, body, 'a ping');
        this.#events.onPing(body, (flags & Flag.ACK) !== 0);
        break;
      case FrameType.WINDOW_UPDATE:
        mustHave(4, body, 'a window update');
        this.#events.onWindowUpdate(streamId, body.readUInt32BE(0) & 0x7fff_ffff);
        break;
      case FrameType.PUSH_PROMISE:
        throw protocolError('push is not allowed');
      case FrameType.GOAWAY:
        if (streamId !== 0) throw protocolError('GOAWAY on a stream');
        if (body.length < GOAWAY_BYTES) throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, 'a truncated GOAWAY');
        this.#events.onGoAway(body.readUInt32BE(0) & 0x7fff_ffff);
        break;
      case FrameType.PRIORITY:
        if (streamId === 0) throw protocolError('a priority on stream 0');
        mustHave(PRIORITY_BYTES, body, 'a priority');
        checkPriority(streamId, body);
        this.#floodLimit.add(1);
        break;
      default:
        // Unknown types must be ignored.
        this.#floodLimit.add(1);
    }
  }

  #onHeaders(flags: number, streamId: number, body: Buffer): void {
    if (streamId % 2 === 0) throw protocolError(`a request on stream ${streamId}`);
    let block = unpadded(flags, body);
    if ((flags & Flag.PRIORITY) !== 0) {
      if (block.length < PRIORITY_BYTES) {
        throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, 'a frame too short for its priority');
      }
      checkPriority(streamId, block);
      block = block.subarray(PRIORITY_BYTES);
    }
    const endStream = endsStream(flags);
    if ((flags & Flag.END_HEADERS) !== 0) this.#onBlock(streamId, endStream, block);
    else this.#headerBlock = { streamId, endStream, pieces: [block], bytes: block.length };
  }

  #onContinuation(flags: number, streamId: number, body: Buffer): void {
    const held = this.#headerBlock;
    if (held === null || held.streamId !== streamId) throw protocolError('a continuation without a header block');
    held.pieces.push(body);
    held.bytes += body.length;
    if (held.bytes > MAX_HEADER_BLOCK_BYTES || held.pieces.length > MAX_HEADER_PIECES) {
      throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'the header block is too long');
    }
    if ((flags & Flag.END_HEADERS) === 0) return;
    this.#headerBlock = null;
    this.#onBlock(streamId, held.endStream, Buffer.concat(held.pieces));
  }

  /** Every block must be decoded, even if it is not used: the next ones refer to its fields. */
  #onBlock(streamId: number, endStream: boolean, block: Buffer): void {
    const headers = new HeaderList(this.#pseudoNames, this.#maxHeaderListBytes);
    this.#hpack.decode(block, (name, value) => headers.add(name, value));
    this.#events.onHeaders(streamId, headers, endStream);
  }

  #onSettings(flags: number, streamId: number, body: Buffer): void {
    if (streamId !== 0) throw protocolError('settings on a stream');
    const ack = (flags & Flag.ACK) !== 0;
    if (ack ? body.length > 0 : body.length % SETTING_BYTES !== 0) {
      throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, `settings of ${body.length} bytes`);
    }
    if (ack) {
      this.#events.onSettingsAck();
      return;
    }
    this.#settled = true;
    const settings: [number, number][] = [];
    for (let at = 0; at < body.length; at += SETTING_BYTES) {
      settings.push([body.readUInt16BE(at), body.readUInt32BE(at + 2)]);
    }
    this.#events.onSettings(settings);
  }
}

function endsStream(flags: number): boolean {
  return (flags & Flag.END_STREAM) !== 0;
}

/** Priorities are ignored (they are deprecated), but an invalid one is still an error. */
function checkPriority(streamId: number, priority: Buffer): void {
  const dependsOn = priority.readUInt32BE(0) & 0x7fff_ffff;
  if (dependsOn === streamId) throw protocolError(`stream ${streamId} depends on itself`);
}

function mustHave(bytes: number, body: Buffer, what: string): void {
  if (body.length === bytes) return;
  throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, `${what} of ${body.length} bytes instead of ${bytes}`);
}

function unpadded(flags: number, body: Buffer): Buffer {
  if ((flags & Flag.PADDED) === 0) return body;
  const padding = body[0];
  if (padding === undefined || padding >= body.length) throw protocolError('the padding is longer than the frame');
  return body.subarray(1, body.length - padding);
}
