/**
 * Notices a thread that makes no progress. It counts the time in which the thread computes or has nothing to do, and not
 * the time in which it waits for a core: a busy machine must not turn a good seed into a failure.
 */
import type { Worker } from 'node:worker_threads';

const CHECKS_PER_LIMIT = 100;

/** Node 20 reports CPU time only for the process, so each watched thread is charged an equal share. */
let watchedThreads = 0;

/** Calls `onHang` while the worker has spent more than `limitMs` since its last message. Ends with the worker. */
export function watchForHang(worker: Worker, limitMs: number, onHang: () => void): void {
  let last = timesOf(worker);
  let spentMs = 0;
  const timer = setInterval(() => {
    const now = timesOf(worker);
    spentMs += (now.cpuMs - last.cpuMs) / watchedThreads + (now.idleMs - last.idleMs);
    last = now;
    if (spentMs > limitMs) onHang();
  }, limitMs / CHECKS_PER_LIMIT);
  watchedThreads++;
  worker.on('message', () => {
    spentMs = 0;
  });
  worker.once('exit', () => {
    clearInterval(timer);
    watchedThreads--;
  });
}

function timesOf(worker: Worker): { readonly cpuMs: number; readonly idleMs: number } {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1_000, idleMs: worker.performance.eventLoopUtilization().idle };
}
