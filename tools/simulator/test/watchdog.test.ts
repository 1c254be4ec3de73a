import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { watchForHang } from '../src/runs/watchdog.js';

const LIMIT_MS = 500;

test.each([
  ['computes forever', 'hangs', 'for (;;);'],
  ['waits forever', 'hangs', 'setInterval(() => {}, 60_000)'],
  ['gets no CPU for a while', 'ends', `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${2 * LIMIT_MS})`],
])('a thread that %s %s', async (_, expected, code) => {
  const worker = new Worker(code, { eval: true, execArgv: [] });
  onTestFinished(async () => void (await worker.terminate()));
  await once(worker, 'online');
  const outcome = await new Promise((resolve) => {
    watchForHang(worker, LIMIT_MS, () => resolve('hangs'));
    worker.once('exit', () => resolve('ends'));
  });
  expect(outcome).toBe(expected);
});
