/** Maintenance of the state, on request and in the background. */
import type { FeatureContext } from '../dispatch/feature.js';
import type { LadderContext } from '../ladder/install.js';
import { AutoCompaction } from './auto-compaction.js';
import { AutoDefragmentation } from './auto-defragmentation.js';
import { CorruptionCheck } from './corruption-check.js';
import { addMaintenanceService } from './maintenance-service.js';
import { addSnapshotService } from './snapshot-save.js';

export function installMaintenance(context: FeatureContext & LadderContext): void {
  const { table, member, leaderCalls, access, tasks, opened, ladder } = context;
  const { config, logger, clusterId } = member;
  const { disk, folder } = opened.files;
  addMaintenanceService(table, member, leaderCalls, access, ladder.commands);
  addSnapshotService(table, context);
  if (config.autoCompaction.mode !== 'off') {
    const compaction = tasks.add(
      new AutoCompaction(member, config.autoCompaction, logger, { disk, folder, clusterId }),
    );
    member.watchedProblems.push(() => compaction.problems());
  }
  tasks.add(new AutoDefragmentation(member, () => disk.freeBytes?.(folder)));
  const corruption = tasks.add(new CorruptionCheck(member, leaderCalls, config));
  if (config.initialCorruptCheck) tasks.beforeServing(() => corruption.beforeServing());
}
