/** A thread of a campaign of generations runs. */
import { generationsPlanOf } from '../generations/plan.js';
import { runGenerations } from '../generations/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: generationsPlanOf, run: runGenerations }));
