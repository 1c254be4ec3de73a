/** Runs of clusters for measuring speed: see `plainSetup`. */
import { scheduleOf } from './faults/schedule.js';
import { type Plan, run } from './run.js';
import type { Simulator } from './runs/simulator.js';
import { plainSetup } from './setup.js';

export const simulator: Simulator<Plan> = {
  planOf(seed) {
    const setup = plainSetup(seed);
    return { setup, faults: scheduleOf(setup) };
  },
  run,
};
