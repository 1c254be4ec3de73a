/** A thread of a campaign of corruption runs. */
import { corruptionPlanOf } from '../corruption/plan.js';
import { runCorruption } from '../corruption/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: corruptionPlanOf, run: runCorruption }));
