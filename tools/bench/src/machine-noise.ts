/** Measures how noisy the machine is, by the processor time that its host takes away. Linux only. */
import { cpus } from 'node:os';
import { machineStolenMs } from './process-usage.js';

/** Measures the share of all processors that the host takes, in percent, until the returned function is called. */
export function stolenShare(): () => number {
  const beganMs = performance.now();
  const before = machineStolenMs();
  return () => ((machineStolenMs() - before) * 100) / ((performance.now() - beganMs) * cpus().length);
}
