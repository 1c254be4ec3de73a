/**
 * A narrow link with a queue before it, as in a modem. A connection that has much to send keeps the queue full, as TCP
 * does. Other connections wait in the same queue, and lose packets when it is full.
 */
import type { Random } from '../../random.js';

/** Data crosses the link in pieces of this size. */
export const SEGMENT_BYTES = 8 * 1024;
/** The share of the packets that a full queue drops from a connection which sends little. */
const LOSS = 0.1;
const MIN_RETRANSMIT_MS = 200;

export class Link {
  /** The bytes that have entered the queue. */
  carriedBytes = 0;
  /** When the queue is empty. */
  private freeAtMs = 0;
  /** The connection that last sent much. Its own losses cost it little, since later packets reveal them at once. */
  private filler: object | null = null;

  constructor(
    /** Whether data from one host to another crosses this link. */
    readonly carries: (from: string, to: string) => boolean,
    readonly bytesPerSecond: number,
    private readonly queueMs: number,
    private readonly random: Random,
  ) {}

  /** From when a connection that fills the queue may add its next segment. */
  get hasRoomAtMs(): number {
    return this.freeAtMs - this.queueMs;
  }

  /** Adds a segment to the queue, and returns the time until it has crossed. */
  enqueue(sender: object, bytes: number, nowMs: number): number {
    if (bytes >= SEGMENT_BYTES / 2) this.filler = sender;
    const isLost = sender !== this.filler && nowMs < this.hasRoomAtMs && this.random.chance(LOSS);
    this.carriedBytes += bytes;
    this.freeAtMs = Math.max(this.freeAtMs, nowMs) + (1000 * bytes) / this.bytesPerSecond;
    // The sender notices a loss after a round trip, and the second attempt waits in the queue too.
    return this.freeAtMs - nowMs + (isLost ? MIN_RETRANSMIT_MS + this.queueMs : 0);
  }
}
