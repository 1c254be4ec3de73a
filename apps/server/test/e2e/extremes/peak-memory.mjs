// A worker thread that samples the anonymous memory of a process, which is what a container cannot reclaim. It keeps the
// highest value in `peakKib[0]`. The test's own thread is too busy for that.
import { readFileSync } from 'node:fs';
import { workerData } from 'node:worker_threads';

const { pid, peakKib } = workerData;

setInterval(() => {
  const kib = Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]);
  if (kib > Atomics.load(peakKib, 0)) Atomics.store(peakKib, 0, kib);
}, 5);
