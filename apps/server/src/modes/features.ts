/** The features of a member, one line each. Their order does not matter. */
import { installAuth } from '../auth/install.js';
import { installBackups } from '../backup/install.js';
import type { FeatureContext } from '../dispatch/feature.js';
import { addReflectionService } from '../dispatch/reflection.js';
import { type IntegrityContext, installIntegrity } from '../integrity/install.js';
import { installKv } from '../kv/install.js';
import { installLadder, type LadderContext } from '../ladder/install.js';
import { installLeases } from '../lease/install.js';
import { installLocks } from '../lock/install.js';
import { installMaintenance } from '../maintenance/install.js';
import { installRestoredRevision } from '../maintenance/restored-revision.js';
import { SpaceAlarm } from '../maintenance/space-alarm.js';
import { installMigration } from '../migration/install.js';
import type { EventRecorder } from '../status/events/event-recorder.js';
import { installStatus } from '../status/install.js';
import { addWatchService } from '../watch/watch-stream.js';

export interface MemberContext extends FeatureContext, LadderContext, IntegrityContext {
  readonly events: EventRecorder;
}

export const FEATURES: Readonly<Record<string, (context: MemberContext) => void>> = {
  auth: installAuth,
  backup: installBackups,
  integrity: installIntegrity,
  kv: installKv,
  ladder: installLadder,
  lease: installLeases,
  lock: installLocks,
  maintenance: installMaintenance,
  migration: installMigration,
  reflection: ({ table }) => addReflectionService(table),
  restore: installRestoredRevision,
  space: ({ member, leaderCalls, tasks, events }) => {
    const onCleared = (text: string): void => void events.record({ kind: 'decision', type: 'clear-alarm', text });
    tasks.add(new SpaceAlarm({ member, leaderCalls, onCleared }));
  },
  status: installStatus,
  watch: ({ table, member, access }) => addWatchService(table, member, access),
};
