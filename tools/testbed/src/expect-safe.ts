/** Assertions that hold however slow the machine is: no acknowledged write is lost, and no read is stale. */

/** Unlike other errors of a probe, this one ends `waitUntil` at once. */
export class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
}

export function expectSafe(what: string, violations: readonly unknown[]): void {
  if (violations.length === 0) return;
  const some = violations.slice(0, 10).map(String).join(', ');
  throw new SafetyViolation(`safety violated: ${what}: ${violations.length}, such as ${some}`);
}
