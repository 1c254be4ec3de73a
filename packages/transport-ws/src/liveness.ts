/**
 * Decides whether the other side of a stream is alive, and measures the round trip. It counts ticks of the ping timer
 * instead of time: after this process was paused, the first tick must not declare every peer dead. Pure.
 */
const RTT_WEIGHT = 1 / 8;

export type LivenessVerdict = 'alive' | 'ping-timeout' | 'back-pressure';

export class Liveness {
  readonly #quietTicksAllowed: number;
  readonly #fullTicksAllowed: number;
  readonly #patienceTicks: number;
  #ticks = 0;
  /** Ticks since a byte was received, or since a congested socket sent one. */
  #quietTicks = 0;
  /** Ticks for which the queue has been full without a break. */
  #fullTicks = 0;
  #flushedBytes = 0;
  #wasCongested = false;
  #rttMs: number | null = null;

  /** With `patienceTicks`, a stream may be silent for as long as it has worked, up to that many ticks. */
  constructor(pingTimeoutTicks: number, backPressureTicks: number, patienceTicks = 0) {
    this.#patienceTicks = patienceTicks;
    this.#quietTicksAllowed = pingTimeoutTicks;
    this.#fullTicksAllowed = backPressureTicks;
  }

  get rttMs(): number | null {
    return this.#rttMs;
  }

  heard(): void {
    this.#quietTicks = 0;
  }

  /** Adds the round trip of a ping, smoothed as TCP does. */
  sample(rttMs: number): void {
    this.#rttMs = this.#rttMs === null ? rttMs : this.#rttMs + (rttMs - this.#rttMs) * RTT_WEIGHT;
  }

  /**
   * @param waitingBytes bytes that the socket has not passed to the kernel yet
   * @param flushedBytes all bytes that it has passed to the kernel
   * @param full whether a frame was refused since the last tick and the queue is still long
   */
  tick(waitingBytes: number, flushedBytes: number, full: boolean): LivenessVerdict {
    // Behind a long queue a pong is late. Progress proves something only on a congested socket: an idle one passes its
    // heartbeats to the kernel even if the cable is cut.
    if (this.#wasCongested && flushedBytes > this.#flushedBytes) this.#quietTicks = 0;
    this.#wasCongested = waitingBytes > 0;
    this.#flushedBytes = flushedBytes;
    this.#fullTicks = full ? this.#fullTicks + 1 : 0;
    if (this.#fullTicks > this.#fullTicksAllowed) return 'back-pressure';
    this.#quietTicks += 1;
    this.#ticks += 1;
    const patience = Math.min(this.#patienceTicks, this.#ticks - this.#quietTicks);
    return this.#quietTicks > Math.max(this.#quietTicksAllowed, patience) ? 'ping-timeout' : 'alive';
  }
}
