/** A thread of a campaign of claims runs. */
import { claimsPlanOf } from '../claims/plan.js';
import { runClaims } from '../claims/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: claimsPlanOf, run: runClaims }));
