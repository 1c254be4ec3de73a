/**
 * Go's gRPC client follows each answer with a ping, to find out whether its receive window is too small. On a quiet
 * connection, these pings and their acknowledgements would be half of all packets. So while far less than a window is sent,
 * the acknowledgement waits for the next write. Other pings, such as those of keepalive, never wait.
 */
import { DEFAULT_WINDOW_BYTES } from './http2-frames.js';

const PROBE_BODY = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);
/** With more data between two probes, the client may need a larger window, and a true round-trip time to choose it. */
const QUIET_BYTES = DEFAULT_WINDOW_BYTES / 2;
const MAX_HOLD_MS = 1000;

export class WindowProbe {
  readonly #acknowledge: (body: Uint8Array) => void;
  #bytesSinceProbe = 0;
  #isHeld = false;
  /** Outlives a release, so that a busy connection makes one timer a second. */
  #timer: NodeJS.Timeout | null = null;

  constructor(acknowledge: (body: Uint8Array) => void) {
    this.#acknowledge = acknowledge;
  }

  sent(dataBytes: number): void {
    this.#bytesSinceProbe += dataBytes;
  }

  /** False if the ping must be acknowledged now. */
  hold(body: Buffer): boolean {
    if (!body.equals(PROBE_BODY)) return false;
    const isQuiet = this.#bytesSinceProbe <= QUIET_BYTES;
    this.#bytesSinceProbe = 0;
    if (this.#isHeld || !isQuiet) return false;
    this.#isHeld = true;
    this.#timer ??= setTimeout(this.#expire, MAX_HOLD_MS);
    return true;
  }

  release(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    this.#acknowledge(PROBE_BODY);
  }

  stop(): void {
    clearTimeout(this.#timer ?? undefined);
  }

  readonly #expire = (): void => {
    this.#timer = null;
    this.release();
  };
}
