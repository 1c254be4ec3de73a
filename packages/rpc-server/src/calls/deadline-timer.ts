/** Timers for deadlines that may exceed the limit of Node's timers: those would fire at once. */
import { MAX_TIMER_MS } from '@understudy/waiting';

/** Undefined if `afterMs` exceeds the limit of some 25 days, which no caller waits for. */
export function startDeadline(afterMs: number, over: () => void): NodeJS.Timeout | undefined {
  return afterMs > MAX_TIMER_MS ? undefined : setTimeout(over, afterMs);
}
