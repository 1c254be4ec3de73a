/** Waits for a condition that takes client calls to evaluate. */
import { Violation } from '../violation.js';
import type { AnyFleet } from './base-fleet.js';

/** Resolves with null if the condition holds, and otherwise with the reason. */
export type WhyNot = () => Promise<string | null>;

const POLL_MS = 1_000;

/** Retries `whyNot` until it resolves with null or the time runs out. Resolves with its last answer. */
export async function poll(fleet: AnyFleet, withinMs: number, whyNot: WhyNot): Promise<string | null> {
  const untilMs = fleet.clock.now + withinMs;
  for (;;) {
    const why = await whyNot();
    if (why === null || fleet.clock.now >= untilMs) return why;
    await fleet.run(POLL_MS);
  }
}

/** Like `poll`, but throws a violation of `invariant` if the time runs out. */
export async function expectWithin(
  fleet: AnyFleet,
  invariant: string,
  withinMs: number,
  whyNot: WhyNot,
): Promise<void> {
  const why = await poll(fleet, withinMs, whyNot);
  if (why !== null) throw new Violation(invariant, `${why}, after ${withinMs} ms; ${fleet.describe()}`);
}
