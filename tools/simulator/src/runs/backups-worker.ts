/** A thread of a campaign of backup runs. */
import { backupPlanOf } from '../backups/plan.js';
import { runBackups } from '../backups/run.js';
import { workThrough } from './campaign-worker.js';

await workThrough(() => ({ planOf: backupPlanOf, run: runBackups }));
