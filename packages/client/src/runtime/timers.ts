// Timers for Node and browsers.

/** Runs a task after everything else in this turn of the event loop; in a browser, at the end of the current task. */
export const afterTurn: (task: () => void) => void =
  typeof setImmediate === 'function' ? (task) => void setImmediate(task) : queueMicrotask;

/** Makes a timer that does not keep the process alive. In a browser a timer is a number, and nothing changes. */
export function inBackground<T extends { unref?: () => unknown }>(timer: T): T {
  timer.unref?.();
  return timer;
}

/** A wait that does not keep the process alive. */
export function sleepInBackground(ms: number): Promise<void> {
  return new Promise((resolve) => void inBackground(setTimeout(resolve, ms)));
}
