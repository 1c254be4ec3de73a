/** A thread of a campaign of operations runs. */
import { operationsPlanOf } from '../operations/plan.js';
import { runOperations } from '../operations/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: operationsPlanOf, run: runOperations }));
