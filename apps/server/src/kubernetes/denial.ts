/**
 * Tells a missing permission from an API server that is starting, which answers 401 or 403 until it has loaded the
 * service accounts and Roles. A denial counts only after it has been the only answer for some time.
 */
import type { ApiAnswer } from './api.js';

const LASTING_MS = 15_000;

export class Denial {
  /** The first and the last of consecutive denials, on the clock of `performance.now()`. */
  #span: { readonly firstMs: number; readonly lastMs: number } | null = null;

  get isLasting(): boolean {
    return this.#span !== null && this.#span.lastMs - this.#span.firstMs >= LASTING_MS;
  }

  /** Settles as `request` does. All requests must need the same permission. */
  async observe(request: Promise<ApiAnswer>): Promise<ApiAnswer> {
    const status = (await request.catch(() => null))?.status;
    const nowMs = performance.now();
    this.#span = status === 401 || status === 403 ? { firstMs: this.#span?.firstMs ?? nowMs, lastMs: nowMs } : null;
    return request;
  }
}
