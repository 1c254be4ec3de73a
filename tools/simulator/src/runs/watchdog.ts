/**
 * Notices a thread that makes no progress. It counts the time in which the thread computes or has nothing to do, and not
 * the time in which it waits for a core: a busy machine must not turn a good seed into a failure.
 */
import type { Worker } from 'node:worker_threads';

const CHECKS_PER_LIMIT = 100;

/** Calls `onHang` while the worker has spent more than `limitMs` since its last message. Ends with the worker. */
export function watchForHang(worker: Worker, limitMs: number, onHang: () => void): void {
  let lastMs = 0;
  let spentMs = 0;
  const count = (nowMs: number): void => {
    spentMs += Math.max(0, nowMs - lastMs);
    lastMs = nowMs;
    if (spentMs > limitMs) onHang();
  };
  // The query fails if the worker has just ended.
  const timer = setInterval(() => timeOf(worker).then(count, () => undefined), limitMs / CHECKS_PER_LIMIT);
  worker.on('message', () => {
    spentMs = 0;
  });
  worker.once('exit', () => clearInterval(timer));
}

/** The milliseconds in which the worker has computed or has been idle. */
async function timeOf(worker: Worker): Promise<number> {
  const { user, system } = await worker.cpuUsage();
  return (user + system) / 1_000 + worker.performance.eventLoopUtilization().idle;
}
