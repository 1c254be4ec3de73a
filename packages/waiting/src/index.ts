export { backoffMs } from './backoff.js';
export { checkedOnRead, ENDED, isAborted, type LinkedSignal, linkSignals, onAbort, unlessAborted } from './signals.js';
export { after, atMost, limitTime, MAX_TIMER_MS, sleep, withTimeout } from './timeouts.js';
