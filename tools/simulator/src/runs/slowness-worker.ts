/** A thread of a campaign of slowness runs. */
import { slownessPlanOf } from '../slowness/plan.js';
import { runSlowness } from '../slowness/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: slownessPlanOf, run: runSlowness }));
