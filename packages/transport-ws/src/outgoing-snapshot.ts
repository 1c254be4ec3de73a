/**
 * Sends one snapshot on its own stream: a header, then chunks as the receiver's credit and the rate limit allow, then
 * length and hash. Then it waits for the receiver's answer. It holds at most one chunk beyond the credit.
 */
import type { RawData } from 'ws';
import type { Channel } from './channel.js';
import type { PeerCounters } from './counters.js';
import { DialAttempt, WrongSecret } from './dial-attempt.js';
import { type Environment, ignore } from './environment.js';
import { TransportError } from './errors.js';
import type { PeerHello } from './identity.js';
import { KeepAlive } from './keep-alive.js';
import { CloseCode } from './protocol.js';
import { QueueLimiter } from './queue-limiter.js';
import {
  decodeSnapshotMessage,
  emptyChunk,
  encodeSnapshotEnd,
  encodeSnapshotHeader,
  type SnapshotOutcome,
} from './snapshot-codec.js';
import { createSnapshotHash, type SnapshotHash } from './snapshot-hash.js';
import { closeSocket } from './socket.js';
import type { TokenBucket } from './token-bucket.js';

/** While the rate limit delays a chunk, a change of the limit takes effect within this time. */
const RATE_POLL_MS = 50;

const OUTCOME_CODE = {
  refused: 'snapshot-refused',
  corrupt: 'snapshot-corrupt',
  stalled: 'snapshot-stalled',
} as const;

export class OutgoingSnapshot {
  readonly peer: number;
  readonly startedAt: number;
  /** The peer's side of the handshake; null during the dial. */
  hello: PeerHello | null = null;
  /** Bytes of chunks that are sent, or are being sent. */
  bytes = 0;
  readonly #env: Environment;
  readonly #counters: PeerCounters;
  readonly #bucket: TokenBucket;
  /**
   * Buffers of sent messages, for reuse: new memory for each would make V8 collect the whole heap again and again
   * during a snapshot. There are as many as the receiver's credit allows in the socket.
   */
  readonly #written: Buffer[] = [];
  /** Bytes of chunks that the receiver has allowed so far; a chunk may begin below this limit. */
  #limit = 0;
  #outcome: { readonly kind: SnapshotOutcome; readonly text: string } | null = null;
  #failure: TransportError | null = null;
  /** Ends the present wait. There is at most one, since `run` is sequential. */
  #wake: () => void = ignore;
  #interrupt: (error: TransportError) => void = ignore;

  constructor(env: Environment, peer: number, counters: PeerCounters, bucket: TokenBucket) {
    this.#env = env;
    this.peer = peer;
    this.startedAt = env.clock.now();
    this.#counters = counters;
    this.#bucket = bucket;
  }

  /** Stops `run` with this error. */
  fail(error: TransportError): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#interrupt(error);
  }

  async run(
    urls: readonly string[],
    header: Uint8Array,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const onAbort = (): void => {
      this.fail(new TransportError('aborted', 'the snapshot was aborted', { cause: signal.reason }));
    };
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort);
    let ok = false;
    try {
      const channel = await this.#dial(urls);
      await this.#transfer(channel, header, chunks);
      this.#counters.snapshotsSent += 1;
      ok = true;
    } finally {
      const elapsedMs = this.#env.clock.now() - this.startedAt;
      this.#env.snapshotEnded({ peer: this.peer, direction: 'out', ok, elapsedMs });
      signal.removeEventListener('abort', onAbort);
    }
  }

  async #dial(urls: readonly string[]): Promise<Channel> {
    let attempt: DialAttempt | null = null;
    try {
      return await this.#wait<Channel>((resolve, reject) => {
        attempt = new DialAttempt(this.#env, { peer: this.peer, stream: 'snapshot', urls }, (result) => {
          if (result.kind === 'confirmed') {
            resolve(result.channel);
          } else if (result.kind === 'refused') {
            this.#env.refused(result.refusal);
            const { reason, by } = result.refusal;
            const refuser = by === 'peer' ? 'the peer' : 'this side';
            reject(
              new TransportError('refused', `the snapshot was refused by ${refuser}: ${reason}`, {
                refusal: reason,
              }),
            );
          } else if (result.error instanceof WrongSecret) {
            const message = `the snapshot was refused: ${result.error.message}`;
            reject(new TransportError('refused', message, { refusal: 'wrong-secret' }));
          } else {
            reject(new TransportError('unreachable', 'no URL of the peer answers', { cause: result.error }));
          }
        });
      });
    } catch (error) {
      (attempt as DialAttempt | null)?.cancel();
      throw error;
    }
  }

  async #transfer(channel: Channel, header: Uint8Array, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { ws } = channel;
    this.hello = channel.hello;
    const onClosed = (): void => this.fail(new TransportError('disconnected', 'the snapshot stream broke'));
    const keepAlive = new KeepAlive(this.#env, channel, {
      heard: ignore,
      isFull: () => false,
      dead: () =>
        this.fail(new TransportError('disconnected', 'the peer has stopped responding on its snapshot stream')),
    });
    ws.on('close', onClosed);
    ws.on('message', (data: RawData, isBinary: boolean) => {
      keepAlive.heard();
      this.#onMessage(data as Buffer, isBinary);
    });
    // The socket may have closed between the handshake and this turn.
    if (ws.readyState !== ws.OPEN) onClosed();
    try {
      if (this.#failure !== null) throw this.#failure;
      ws.send(encodeSnapshotHeader(header));
      const hash = createSnapshotHash();
      hash.update(header);
      const limiter = new QueueLimiter({
        ws,
        now: () => this.#env.clock.now(),
        maxDelayMs: () => this.#env.maxQueueDelayMs(this.peer, 'snapshot'),
      });
      await this.#sendChunks(limiter, chunks, hash);
      limiter.send(encodeSnapshotEnd(this.bytes, hash.digest()));
      const outcome = await this.#answer();
      if (outcome.kind !== 'staged') {
        throw new TransportError(OUTCOME_CODE[outcome.kind], `the peer did not stage the snapshot: ${outcome.text}`);
      }
      closeSocket(ws, CloseCode.done, '');
    } catch (error) {
      closeSocket(ws, CloseCode.snapshotAborted, 'snapshot given up');
      throw error;
    } finally {
      keepAlive.stop();
      ws.off('close', onClosed);
    }
  }

  async #sendChunks(limiter: QueueLimiter, chunks: AsyncIterable<Uint8Array>, hash: SnapshotHash): Promise<void> {
    const chunkBytes = this.#env.options.snapshotChunkBytes;
    const source = chunks[Symbol.asyncIterator]();
    let message = this.#message(chunkBytes);
    let used = 0;
    let exhausted = false;
    try {
      // A receiver that has what it needs may answer before the end.
      while (this.#outcome === null) {
        const next = await this.#pull(source);
        if (next.done === true) {
          exhausted = true;
          break;
        }
        for (let taken = 0; taken < next.value.length;) {
          const part = next.value.subarray(taken, taken + chunkBytes - used);
          hash.update(part);
          message.set(part, 1 + used);
          used += part.length;
          taken += part.length;
          if (used === chunkBytes) {
            await this.#sendChunk(limiter, message, chunkBytes);
            message = this.#message(chunkBytes);
            used = 0;
          }
        }
      }
      if (used > 0) await this.#sendChunk(limiter, message, used);
    } finally {
      // Not awaited: a source that hangs in next() would hang in return() too.
      if (!exhausted) source.return?.().then(ignore, ignore);
    }
  }

  #message(chunkBytes: number): Buffer {
    return this.#written.pop() ?? emptyChunk(chunkBytes);
  }

  async #sendChunk(limiter: QueueLimiter, message: Buffer, bytes: number): Promise<void> {
    while (this.bytes >= this.#limit && this.#outcome === null)
      await this.#wait<void>((resolve) => this.#wakeBy(resolve));
    for (let waitMs = this.#bucket.waitMs(this.#env.clock.now()); waitMs > 0;) {
      await this.#pause(Math.min(waitMs, RATE_POLL_MS));
      waitMs = this.#bucket.waitMs(this.#env.clock.now());
    }
    if (this.#outcome !== null) return;
    this.#bucket.take(bytes);
    this.bytes += bytes;
    this.#counters.snapshotBytesOut += bytes;
    limiter.send(
      message.subarray(0, 1 + bytes),
      () => this.#wake(),
      () => this.#written.push(message),
    );
    while (limiter.waitingBytes > 0 && this.#outcome === null)
      await this.#wait<void>((resolve) => this.#wakeBy(resolve));
  }

  async #answer(): Promise<{ readonly kind: SnapshotOutcome; readonly text: string }> {
    while (this.#outcome === null) await this.#wait<void>((resolve) => this.#wakeBy(resolve));
    return this.#outcome;
  }

  #onMessage(data: Buffer, isBinary: boolean): void {
    const message = isBinary ? decodeSnapshotMessage(data) : null;
    if (message?.kind === 'credit') this.#limit = Math.max(this.#limit, message.limit);
    else if (message?.kind === 'done') this.#outcome = { kind: message.outcome, text: message.text };
    else this.fail(new TransportError('protocol-error', 'the peer sent garbage on its snapshot stream'));
    this.#wake();
  }

  #pull(source: AsyncIterator<Uint8Array>): Promise<IteratorResult<Uint8Array>> {
    return this.#wait((resolve, reject) => {
      source.next().then(resolve, (cause: unknown) => {
        reject(new TransportError('source-failed', 'reading the snapshot failed', { cause }));
      });
    });
  }

  async #pause(ms: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    try {
      await this.#wait<void>((resolve) => {
        timer = setTimeout(resolve, ms);
      });
    } finally {
      clearTimeout(timer);
    }
  }

  #wakeBy(resolve: () => void): void {
    this.#wake = resolve;
  }

  /** Every wait uses this method, so that a failure ends it. */
  #wait<T>(begin: (resolve: (value: T) => void, reject: (error: TransportError) => void) => void): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.#failure !== null) {
        reject(this.#failure);
        return;
      }
      this.#interrupt = reject;
      begin(resolve, reject);
    });
  }
}
