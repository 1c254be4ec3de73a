/** Polls a condition with a deadline. If there is an event for it, await the event instead. */
import { SafetyViolation } from './expect-safe.js';

/** Each poll also costs the servers some time. */
const INTERVAL_MS = 50;
/** For steps that take a second on a quiet machine; a slow or busy one needs much longer. */
export const PATIENCE_MS = 60_000;

/** The test runner recognises a timeout by this name. */
export class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

export type Probe<T> = () => Promise<T | null | false> | T | null | false;

/**
 * Calls `probe` every `intervalMs` until it returns something other than null or false. After `timeoutMs`, throws a
 * TimeoutError with `what`, caused by the last error of the probe, if any. An end-to-end test that fails so may be
 * retried: wait for acknowledged data with `expectEventually`.
 */
export async function waitUntil<T>(
  what: string,
  probe: Probe<T>,
  timeoutMs = PATIENCE_MS,
  intervalMs = INTERVAL_MS,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown = null;
  do {
    try {
      const found = await probe();
      if (found !== null && found !== false) return found;
      last = null;
    } catch (error) {
      if (error instanceof SafetyViolation) throw error;
      last = error;
    }
    await new Promise((resolve) => setTimeout(resolve, intervalMs));
  } while (performance.now() < deadline);
  throw new TimeoutError(`not within ${timeoutMs} ms: ${what}`, last === null ? {} : { cause: last });
}
