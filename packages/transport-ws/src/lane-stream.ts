/**
 * One confirmed stream of one lane. It queues the frames of a turn, writes them as one message, passes received frames
 * on, and ends exactly once, with a cause. Dialling is not its task.
 */
import type { Duplex } from 'node:stream';
import type { DisconnectCause, SendResult } from '@understudy/raft-node';
import { type RawData, WebSocket } from 'ws';
import { allocateBinaryMessage } from './binary-message.js';
import type { Channel } from './channel.js';
import type { PeerCounters } from './counters.js';
import type { Environment } from './environment.js';
import type { FlushSchedule } from './flush-schedule.js';
import { countFrames, encodeBatch, frameAt, loneFrameHeader, nextFrameOffset } from './frame-batch.js';
import type { PeerHello } from './identity.js';
import { KeepAlive } from './keep-alive.js';
import { CloseCode } from './protocol.js';
import { QueueLimiter } from './queue-limiter.js';
import { isProtocolError, isSilenceError } from './socket.js';

export interface LaneStreamHandlers {
  /** Something arrived, so the peer is alive. */
  heard(): void;
  frame(frame: Uint8Array): void;
  /** Called once, as the last callback. */
  ended(cause: DisconnectCause, detail: string): void;
}

/** A frame that is written to the socket as it is, without a copy. */
interface FrameParts {
  readonly parts: readonly Uint8Array[];
  /** The sum of their lengths. */
  readonly length: number;
}

export type OutgoingFrame = Uint8Array | FrameParts;

const BINARY = { binary: true, compress: false } as const;

export class LaneStream {
  readonly hello: PeerHello;
  readonly openedAt: number;
  /** Whether the peer ended the stream because its transport was stopped. */
  hasPeerStopped = false;
  readonly #ws: WebSocket;
  readonly #socket: Duplex;
  readonly #schedule: FlushSchedule;
  readonly #counters: PeerCounters;
  readonly #handlers: LaneStreamHandlers;
  readonly #keepAlive: KeepAlive;
  /** Infinity unless this is the bulk lane to a peer that catches up. */
  readonly #maxDelayMs: () => number;
  readonly #limiter: QueueLimiter;
  readonly #maxQueuedBytes: number;
  readonly #maxBatchBytes: number;
  /** Null if `ws` must mask the messages. Without compression it queues nothing, so both may write to the socket. */
  readonly #allocateMessage: ((payloadBytes: number) => Buffer) | null;
  /** Frames of this turn; #queuedBytes is the sum of their lengths. */
  #queue: OutgoingFrame[] = [];
  #queuedBytes = 0;
  /** A frame was refused, and the queue has not been half empty since. */
  #full = false;
  #open = true;
  #error: unknown = null;

  constructor(
    env: Environment,
    channel: Channel,
    shared: { readonly schedule: FlushSchedule; readonly counters: PeerCounters },
    handlers: LaneStreamHandlers,
  ) {
    this.hello = channel.hello;
    this.openedAt = env.clock.now();
    this.#ws = channel.ws;
    this.#socket = channel.socket;
    this.#schedule = shared.schedule;
    this.#counters = shared.counters;
    this.#handlers = handlers;
    this.#maxBatchBytes = env.options.maxBatchBytes;
    this.#maxQueuedBytes =
      channel.hello.stream === 'control' ? env.options.maxQueuedControlBytes : env.options.maxQueuedBulkBytes;
    const { memberId, stream } = channel.hello;
    this.#maxDelayMs = () => (stream === 'bulk' ? env.maxQueueDelayMs(memberId, stream) : Number.POSITIVE_INFINITY);
    this.#limiter = new QueueLimiter({ ws: channel.ws, now: () => env.clock.now(), maxDelayMs: this.#maxDelayMs });
    const isClient = channel.hello.dialledBy === 'us';
    this.#allocateMessage =
      isClient && env.options.maskFrames ? null : (bytes) => allocateBinaryMessage(bytes, isClient);
    this.#ws.on('message', this.#onMessage);
    this.#ws.on('error', this.#onError);
    // `ws` does not pass on errors of the network.
    this.#socket.on('error', this.#onError);
    this.#ws.on('close', this.#onGone);
    this.#keepAlive = new KeepAlive(env, channel, {
      heard: () => handlers.heard(),
      isFull: () => this.#stillFull(),
      dead: (cause) => this.close(cause, CloseCode.done, cause),
      answered: (durationMs) => env.roundTrip(channel.hello.memberId, durationMs),
    });
  }

  get rttMs(): number | null {
    return this.#keepAlive.rttMs;
  }

  /** Bytes that `send` accepted and that have not reached the kernel yet. */
  get waitingBytes(): number {
    return this.#queuedBytes + this.#limiter.waitingBytes + this.#ws.bufferedAmount;
  }

  /** Calls back when a ping that is sent after this call is answered. */
  challenge(answered: () => void): void {
    this.#keepAlive.challenge(answered);
  }

  send(frame: OutgoingFrame): SendResult {
    const waiting = this.waitingBytes;
    // An idle lane accepts any frame of legal size, so that a small limit cannot block a large entry for ever.
    if (waiting > 0 && waiting + frame.length > this.#maxQueuedBytes) {
      this.#full = true;
      this.#counters.framesTurnedAway += 1;
      return 'full';
    }
    if (this.#queue.length === 0) this.#schedule.add(this);
    this.#queue.push(frame);
    this.#queuedBytes += frame.length;
    return 'sent';
  }

  flush(): void {
    const frames = this.#queue;
    if (frames.length === 0) return;
    if (!this.#open || this.#ws.readyState !== WebSocket.OPEN) {
      this.#dropQueue();
      return;
    }
    this.#counters.framesOut += frames.length;
    this.#counters.bytesOut += this.#queuedBytes;
    const isLimited = this.#limiter.waitingBytes > 0 || this.#maxDelayMs() !== Number.POSITIVE_INFINITY;
    for (let from = 0; from < frames.length; this.#counters.messagesOut += 1) {
      const frame = frames[from] as OutgoingFrame;
      if (ArrayBuffer.isView(frame)) from = this.#writeBatch(frames, from, isLimited);
      else {
        this.#writeParts(frame, isLimited);
        from += 1;
      }
    }
    this.#queue = [];
    this.#queuedBytes = 0;
  }

  /** Writes the whole frames from `from` on that fit into one message; returns the position after them. */
  #writeBatch(queue: readonly OutgoingFrame[], from: number, isLimited: boolean): number {
    // The cast is sound: the batch ends before the next frame in parts.
    const frames = queue as readonly Uint8Array[];
    let bytes = (frames[from] as Uint8Array).length;
    let to = from + 1;
    for (; to < queue.length; to += 1) {
      const next = queue[to];
      if (!ArrayBuffer.isView(next) || bytes + next.length + 4 * (to - from + 1) >= this.#maxBatchBytes) break;
      bytes += next.length;
    }
    if (isLimited) this.#limiter.send(encodeBatch(frames, from, to, bytes));
    else if (this.#allocateMessage === null) this.#ws.send(encodeBatch(frames, from, to, bytes), BINARY);
    else this.#socket.write(encodeBatch(frames, from, to, bytes, this.#allocateMessage));
    return to;
  }

  #writeParts({ parts, length }: FrameParts, isLimited: boolean): void {
    if (isLimited || this.#allocateMessage === null) {
      this.#writeBatch([Buffer.concat(parts)], 0, isLimited);
      return;
    }
    this.#socket.cork();
    this.#socket.write(loneFrameHeader(length, this.hello.dialledBy === 'us'));
    for (const part of parts) this.#socket.write(part);
    this.#socket.uncork();
  }

  /** Ends the stream from this side. Frames of this turn are still sent if the cause allows it. */
  close(cause: DisconnectCause, code: CloseCode, reason: string): void {
    if (!this.#open) return;
    if (cause === 'closed-by-us') this.flush();
    this.#end(cause, reason);
    // A peer that does not read does not read a closing handshake either.
    if (cause === 'closed-by-us' || cause === 'protocol-error') this.#ws.close(code, reason);
    else this.#ws.terminate();
  }

  #end(cause: DisconnectCause, detail: string): void {
    this.#open = false;
    this.#keepAlive.stop();
    this.#ws.off('message', this.#onMessage);
    this.#ws.off('error', this.#onError);
    this.#socket.off('error', this.#onError);
    this.#ws.off('close', this.#onGone);
    this.#dropQueue();
    this.#handlers.ended(cause, detail);
  }

  #dropQueue(): void {
    this.#counters.framesDropped += this.#queue.length;
    this.#queue.length = 0;
    this.#queuedBytes = 0;
  }

  #stillFull(): boolean {
    if (this.#full && this.waitingBytes < this.#maxQueuedBytes / 2) this.#full = false;
    return this.#full;
  }

  readonly #onMessage = (data: RawData, isBinary: boolean): void => {
    const message = data as Buffer;
    const count = isBinary ? countFrames(message) : -1;
    if (count < 0) {
      const detail = isBinary ? `a message of ${message.length} bytes is no batch of frames` : 'a text message';
      this.close('protocol-error', CloseCode.protocolError, detail);
      return;
    }
    this.#keepAlive.heard();
    this.#handlers.heard();
    this.#counters.messagesIn += 1;
    this.#counters.framesIn += count;
    let offset = 1;
    for (let i = 0; i < count; i += 1) {
      const frame = frameAt(message, offset);
      offset = nextFrameOffset(offset, frame);
      this.#counters.bytesIn += frame.length;
      this.#handlers.frame(frame);
      // The receiver may have removed this peer while it handled a frame.
      if (!this.#open) return;
    }
  };

  readonly #onError = (error: Error): void => {
    this.#error = error;
    // After a protocol error `ws` closes by itself; after a network error 'close' follows.
    if (isProtocolError(error)) this.#end('protocol-error', error.message);
  };

  /** A FIN, a RST or a closing handshake of the peer. */
  readonly #onGone = (code: number): void => {
    this.hasPeerStopped = code === CloseCode.stopping;
    const silent = isSilenceError(this.#error);
    this.#end(silent ? 'ping-timeout' : 'closed-by-peer', silent ? 'the kernel gave up on the connection' : 'closed');
  };
}
