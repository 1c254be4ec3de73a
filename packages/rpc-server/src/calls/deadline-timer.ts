/** Timers for deadlines that may exceed the limit of Node's timers: those would fire at once. */
import * as waiting from '@understudy/waiting';

// A re-export would name the unpublished package in the declarations.
export const MAX_TIMER_MS = waiting.MAX_TIMER_MS;

/** Undefined if `afterMs` exceeds the limit of some 25 days, which no caller waits for. */
export function startDeadline(afterMs: number, over: () => void): NodeJS.Timeout | undefined {
  return afterMs > MAX_TIMER_MS ? undefined : setTimeout(over, afterMs);
}
