/**
 * Go's gRPC client follows each answer with a ping, to find out whether its receive window is too small, unless its last
 * ping is still open. On a quiet connection, these pings and their acknowledgements would be half of all packets. So while
 * the window holds no data back, the acknowledgement waits. Other pings, such as those of keepalive, never wait.
 */
const PROBE_BODY = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);
/** The client sets its window to twice the data that arrives during a probe, so this also limits that window. */
const MAX_HELD_BYTES = 256 * 1024;
const MAX_HOLD_MS = 30_000;
/** After data was blocked, the client needs true round-trip times to choose a window. */
const PROMPT_PROBES = 16;

export class WindowProbe {
  readonly #acknowledge: (body: Uint8Array) => void;
  /** Runs while a probe is held. */
  #timer: NodeJS.Timeout | null = null;
  #bytesSinceProbe = 0;
  #promptProbesLeft = 0;

  constructor(acknowledge: (body: Uint8Array) => void) {
    this.#acknowledge = acknowledge;
  }

  /** False if the ping must be acknowledged now. */
  hold(body: Buffer): boolean {
    if (this.#timer !== null || !body.equals(PROBE_BODY)) return false;
    if (this.#promptProbesLeft > 0) {
      this.#promptProbesLeft -= 1;
      return false;
    }
    this.#bytesSinceProbe = 0;
    this.#timer = setTimeout(() => this.#release(), MAX_HOLD_MS);
    return true;
  }

  sent(dataBytes: number): void {
    this.#bytesSinceProbe += dataBytes;
    if (this.#bytesSinceProbe > MAX_HELD_BYTES) this.#release();
  }

  /** Data waits for the client. */
  blocked(): void {
    this.#promptProbesLeft = PROMPT_PROBES;
    this.#release();
  }

  stop(): void {
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
  }

  #release(): void {
    if (this.#timer === null) return;
    this.stop();
    this.#acknowledge(PROBE_BODY);
  }
}
