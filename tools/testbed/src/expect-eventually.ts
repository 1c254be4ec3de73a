/** Waits for acknowledged data. If it never appears it is lost, so the failure must not look like a timeout. */
import { SafetyViolation } from './expect-safe.js';
import { type Probe, TimeoutError, waitUntil } from './wait-until.js';

const pending = new Set<{ readonly what: string }>();

/** Polls like `waitUntil`, but fails with a SafetyViolation, which the test runner never retries. */
export async function expectEventually<T>(what: string, probe: Probe<T>, timeoutMs?: number): Promise<T> {
  const expectation = { what };
  pending.add(expectation);
  try {
    return await waitUntil(what, probe, timeoutMs);
  } catch (error) {
    throw error instanceof TimeoutError ? new SafetyViolation(error.message, { cause: error.cause }) : error;
  } finally {
    pending.delete(expectation);
  }
}

/** Throws if `expectEventually` is still waiting, as it is when the test's own timeout comes first. */
export function failPendingExpectations(): void {
  const unmet = [...pending].map(({ what }) => what);
  pending.clear();
  if (unmet.length > 0) throw new SafetyViolation(`still expected when the test ended: ${unmet.join('; ')}`);
}
