/** The program of a thread of `activations.long.test.ts`. */
import { workerData } from 'node:worker_threads';
import { oneSlotForFifty } from './activations.js';

const { trials, firstSeed } = workerData as { readonly trials: number; readonly firstSeed: number };
await oneSlotForFifty(trials, firstSeed);
