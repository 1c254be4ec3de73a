import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { sized } from '@understudy/testbed';
import { expect, onTestFinished, test } from 'vitest';
import { bundle, SOUND } from '../src/mutants/build.js';
import { clustersFor } from './activations.js';

const PROGRAM = fileURLToPath(new URL('./activations-thread.ts', import.meta.url));
const TRIALS_A_THREAD = sized({ smallest: 12, full: 500 });

test('fifty standbys for one slot: exactly one is activated each time', {
  timeout: 3_600_000,
}, async () => {
  const { dispose, path } = await bundle(SOUND, PROGRAM);
  onTestFinished(dispose);
  const exitCodes = [1, 1 + clustersFor(TRIALS_A_THREAD)].map(async (firstSeed) => {
    const thread = new Worker(path, { workerData: { trials: TRIALS_A_THREAD, firstSeed }, execArgv: [] });
    onTestFinished(async () => void (await thread.terminate()));
    // Rejects with the error of the thread, if it has one.
    const [code] = await once(thread, 'exit');
    return code;
  });
  expect(await Promise.all(exitCodes)).toEqual([0, 0]);
});
