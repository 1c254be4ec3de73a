/**
 * What the peer and the server of an HTTP/2 connection (RFC 9113) have in common: open streams, flow control, settings
 * and shutdown. It gets frames from `Http2Input` and writes them by `Http2Output`. A peer that breaks the protocol loses
 * its connection.
 */
import type { Duplex } from 'node:stream';
import { IdTable } from '@understudy/protocol';
import { memoryOf } from '../memory/client-memory.js';
import { FloodLimit, TINY_BYTES } from './flood-limit.js';
import type { HeaderList } from './header-list.js';
import { ConnectionError, ErrorCode, protocolError } from './http2-errors.js';
import {
  DEFAULT_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  MAX_FRAME_BYTES,
  MAX_WINDOW_BYTES,
  Setting,
  type Side,
} from './http2-frames.js';
import { type Http2Events, Http2Input } from './http2-input.js';
import { Http2Output } from './http2-output.js';
import type { Http2Stream } from './http2-stream.js';
import { ReadPace } from './read-pace.js';
import { type InitialWindows, ReceiveWindows } from './receive-windows.js';

export interface ReceiveLimits extends InitialWindows {
  /** The sum of names and values, plus 32 for each field. */
  readonly maxHeaderListBytes: number;
}

/** Stream ids end at 2^31, after a day of a busy client. From here on it needs a new connection. */
export const LAST_STREAM_IDS = 2 ** 31 - 2 ** 16;
const SETTINGS_COST = 20;
/** Changing the windows of so many streams is as much work as one frame. */
const STREAMS_PER_COST = 64;
/** How long open requests may go on after `disconnect`. */
export const DISCONNECT_MS = 500;

export abstract class Http2Endpoint<Stream extends Http2Stream = Http2Stream> implements Http2Events {
  readonly output: Http2Output;
  readonly windows: ReceiveWindows;
  protected readonly floodLimit = new FloodLimit();
  protected readonly streams = new IdTable<Stream>();
  /** The highest id that the client has used. */
  protected lastStreamId = 0;
  protected peerStreamWindow = DEFAULT_WINDOW_BYTES;
  protected goingAway = false;
  protected gone = false;
  readonly #side: Side;
  readonly #socket: Duplex;
  readonly #limits: ReceiveLimits;
  readonly #input: Http2Input;
  readonly #pace: ReadPace;
  #settled = false;
  #isHeld = false;
  /** Set to true when the peer sends something, or accepts data that waited. The host may reset it. */
  alive = false;

  constructor(side: Side, socket: Duplex, limits: ReceiveLimits) {
    this.#side = side;
    this.#socket = socket;
    this.#limits = limits;
    this.#input = new Http2Input(side, this, this.floodLimit, limits.maxHeaderListBytes);
    this.output = new Http2Output(
      side,
      socket,
      side === 'server' ? memoryOf(socket) : null,
      this.floodLimit,
      (stream) => this.finish(stream),
      (stream) => this.guarded(() => stream.listener.onWritable()),
    );
    this.#pace = new ReadPace(socket, () => this.#mayRead);
    this.windows = new ReceiveWindows(side, this.output, limits);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    // Nothing is read while too much waits to be sent: then only this shows that the peer is alive.
    socket.on('drain', () => {
      this.alive = true;
      if (this.#mayRead) socket.resume();
    });
    socket.on('error', () => socket.destroy());
    // When the peer closes its side, this side closes too: half-open connections are not supported.
    socket.on('end', () => {
      socket.end();
      this.#closed();
    });
    socket.on('close', () => this.#closed());
    socket.resume();
  }

  abstract onHeaders(streamId: number, headers: HeaderList, endStream: boolean): void;
  abstract onReset(streamId: number, code: ErrorCode): void;
  abstract onGoAway(lastStreamId: number): void;
  /** The last frame of this side of the stream is written. */
  abstract finish(stream: Http2Stream): void;
  /** The last frame of the peer's side of the stream has arrived. */
  protected abstract onRemoteEnd(stream: Stream): void;
  /** Data has arrived for a stream that is closed. */
  protected abstract onLateFrame(streamId: number): void;
  /** A frame has arrived that is valid, but causes work for little or no progress. */
  protected abstract onWastefulFrame(): void;
  /** The connection and its streams are closed. Called once; `reason` is set if the peer broke the protocol. */
  protected abstract onClose(reason: string | null): void;
  /** An internal error, not caused by the peer. */
  protected abstract onDefect(error: unknown): void;

  /** Refuses new requests; the connection closes when the open ones have ended. */
  goAway(code: ErrorCode = ErrorCode.NO_ERROR, text = ''): void {
    if (this.goingAway || this.gone) return;
    this.goingAway = true;
    this.output.goAway(this.#side === 'server' ? this.lastStreamId : 0, code, text);
    this.#endIfIdle();
  }

  /** Refuses new requests, and cuts off those that do not end soon. */
  disconnect(): void {
    this.goAway();
    setTimeout(() => this.#socket.destroy(), DISCONNECT_MS).unref();
  }

  /** Ends the connection with a reason. */
  fail(code: ErrorCode, text: string): void {
    if (this.gone) return;
    this.goingAway = false;
    this.goAway(code, text);
    this.output.flush();
    this.#socket.end();
    const isTheirs = code !== ErrorCode.NO_ERROR && code !== ErrorCode.INTERNAL_ERROR;
    this.#closed(isTheirs ? text : null);
    const cut = setTimeout(() => this.#socket.destroy(), 1000);
    this.#socket.once('close', () => clearTimeout(cut));
  }

  // ---- for the streams ----

  reset(stream: Http2Stream, code: ErrorCode): void {
    this.output.reset(stream.id, code);
    this.closeStream(stream, code);
  }

  // ---- reading ----

  /** While the connection is held, its socket is not read. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  set isHeld(isHeld: boolean) {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (this.#mayRead) this.#socket.resume();
    else this.#socket.pause();
  }

  get #mayRead(): boolean {
    return !this.#isHeld && !this.output.blocksReading;
  }

  /** Sends an empty SETTINGS frame, which every peer must acknowledge. */
  measureRoundTrip(): void {
    this.output.settings([]);
    this.windows.roundTrip.sent();
  }

  /** Announces the limits, and the setting that only this side has. */
  protected sendSettings(own: readonly [number, number]): void {
    this.output.settings([
      own,
      [Setting.INITIAL_WINDOW_SIZE, this.#limits.streamWindowBytes],
      [Setting.MAX_HEADER_LIST_SIZE, this.#limits.maxHeaderListBytes],
    ]);
    this.windows.roundTrip.sent();
    this.windows.grantConnection();
  }

  #receive(chunk: Buffer): void {
    if (this.gone) return;
    this.alive = true;
    this.output.memory?.budget.pace.received();
    this.#pace.received(chunk.length);
    try {
      this.#input.push(chunk);
      this.#pace.handled();
    } catch (error) {
      if (!(error instanceof ConnectionError)) this.onDefect(error);
      const known = error instanceof ConnectionError;
      this.fail(known ? error.code : ErrorCode.INTERNAL_ERROR, known ? error.message : 'internal error');
    }
  }

  // ---- events of the input ----

  onData(streamId: number, payload: Buffer, frameBytes: number, endStream: boolean): void {
    const stream = this.known(streamId);
    this.windows.received(frameBytes);
    // The rest of a long request may still arrive after its refusal.
    const isWasteful = stream === undefined ? payload.length < TINY_BYTES : payload.length === 0 && !endStream;
    if (isWasteful) this.onWastefulFrame();
    if (stream === undefined) {
      this.onLateFrame(streamId);
      return;
    }
    if (stream.remoteEnded) {
      this.reset(stream, ErrorCode.STREAM_CLOSED);
      return;
    }
    if (stream.awaitedBytes !== null) {
      stream.awaitedBytes -= payload.length;
      if (stream.awaitedBytes < 0) {
        this.reset(stream, ErrorCode.PROTOCOL_ERROR);
        return;
      }
    }
    stream.receiveWindow -= frameBytes;
    if (stream.receiveWindow < 0) {
      this.reset(stream, ErrorCode.FLOW_CONTROL_ERROR);
      return;
    }
    if (payload.length > 0) this.guarded(() => stream.listener.onData(payload));
    if (stream.closed) return;
    if (endStream) this.onRemoteEnd(stream);
    if (!stream.closed) this.windows.delivered(stream, frameBytes);
  }

  onSettings(settings: readonly (readonly [number, number])[]): void {
    if (this.#settled) this.floodLimit.add(SETTINGS_COST);
    this.#settled = true;
    // Acknowledged first: the frames after the acknowledgement follow the new settings.
    this.output.settingsAck();
    for (const [name, value] of settings) this.#setting(name, value);
  }

  onSettingsAck(): void {
    this.windows.roundTrip.acknowledged();
  }

  #setting(name: number, value: number): void {
    if (name === Setting.INITIAL_WINDOW_SIZE) {
      if (value > MAX_WINDOW_BYTES) throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, `a window of ${value}`);
      this.floodLimit.add(Math.floor(this.streams.size / STREAMS_PER_COST));
      const change = value - this.peerStreamWindow;
      this.peerStreamWindow = value;
      for (const stream of this.streams.values()) {
        stream.sendWindow += change;
        if (stream.sendWindow > MAX_WINDOW_BYTES) {
          throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, `a window of ${stream.sendWindow}`);
        }
        if (change > 0) this.output.pump(stream);
      }
    } else if (name === Setting.HEADER_TABLE_SIZE) {
      if (value < DEFAULT_TABLE_BYTES) this.output.shrinkTable();
    } else if (name === Setting.ENABLE_PUSH && value > 1) {
      throw protocolError(`ENABLE_PUSH is ${value}, and must be 0 or 1`);
    } else if (name === Setting.MAX_FRAME_SIZE && (value < MAX_FRAME_BYTES || value > 0xff_ffff)) {
      throw protocolError(`a MAX_FRAME_SIZE of ${value} bytes`);
    }
  }

  onPing(body: Buffer, ack: boolean): void {
    if (ack) return;
    this.floodLimit.add(1);
    this.output.acknowledgePing(body);
  }

  onWindowUpdate(streamId: number, bytes: number): void {
    if (streamId === 0) {
      if (bytes === 0) throw protocolError('a window update of 0 bytes');
      if (bytes < TINY_BYTES) this.onWastefulFrame();
      this.output.widen(bytes);
      return;
    }
    const stream = this.known(streamId);
    if (stream === undefined) return;
    stream.sendWindow += bytes;
    if (bytes === 0) this.reset(stream, ErrorCode.PROTOCOL_ERROR);
    else if (stream.sendWindow > MAX_WINDOW_BYTES) this.reset(stream, ErrorCode.FLOW_CONTROL_ERROR);
    else this.#widened(stream, bytes);
  }

  #widened(stream: Http2Stream, bytes: number): void {
    // gRPC's C core begins each call with a tiny update, whether or not the call is ever answered.
    if (bytes < TINY_BYTES && stream.wasWidened) this.onWastefulFrame();
    stream.wasWidened = true;
    const source = stream.partner;
    source?.connection.windows.taken(source, bytes);
    if (stream.pendingBytes === 0) return;
    this.output.pump(stream);
    this.output.notifyWritable();
  }

  /** Undefined if the stream has ended. Throws if it was never open. */
  protected known(streamId: number): Stream | undefined {
    const stream = this.streams.get(streamId);
    if (stream === undefined && (streamId % 2 === 0 || streamId > this.lastStreamId)) {
      throw protocolError(`a frame of stream ${streamId}, which was never open`);
    }
    return stream;
  }

  protected guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.onDefect(error);
    }
  }

  // ---- ends ----

  protected closeStream(stream: Http2Stream, code: ErrorCode = ErrorCode.NO_ERROR): void {
    if (stream.closed) return;
    stream.closed = true;
    this.streams.delete(stream.id);
    this.output.forget(stream);
    this.windows.closed(stream);
    this.guarded(() => stream.listener.onClose(code));
    this.#endIfIdle();
  }

  #endIfIdle(): void {
    if (!this.goingAway || this.streams.size > 0 || this.gone) return;
    // Frames of this turn are written before the end.
    setImmediate(() => {
      this.output.flush();
      this.#socket.end();
    });
  }

  #closed(reason: string | null = null): void {
    if (this.gone) return;
    this.gone = true;
    this.#input.stop();
    this.output.stop();
    for (const stream of this.streams.values()) this.closeStream(stream);
    this.onClose(reason);
  }
}
