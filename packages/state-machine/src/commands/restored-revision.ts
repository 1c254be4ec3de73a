/**
 * Members that restore the same file read their clocks at different times, so they cannot agree on a raised revision.
 * Their first leader sets it by this command. Until then, no command changes keys or leases.
 */
import { versionedCodec } from '@understudy/store/internal';
import { type AppliedState, type Command, tableCommand } from './command.js';

export const RESTORED_REVISION_SINCE = 6;
const COMMAND_VERSION = 1;

/** Only the first one takes effect, so every leader may propose it until one is applied. */
export const setRestoredRevision = tableCommand('ladder')<{ readonly revision: number }, { ok: true }>({
  kind: 92,
  since: RESTORED_REVISION_SINCE,
  codec: versionedCodec(COMMAND_VERSION, 'restored revision'),
  apply: ({ revision }, { ladder, mvcc }) => {
    if (ladder.pendingRaise === null) return { ok: true };
    ladder.setPendingRaise(null);
    // An empty cluster may await a migration, which keeps etcd's revisions.
    if (ladder.migration.isClosed) return { ok: true };
    mvcc.copy.raiseRevision(revision);
    mvcc.compact(revision);
    const { bump } = ladder.backups;
    if (bump !== undefined) ladder.setBackups({ ...ladder.backups, bump: { ...bump, to: revision } });
    return { ok: true };
  },
});

/** The commands that change keys or leases are the ones that alarms refuse too. */
export function refuseBeforeRaise({ needsSpace }: Command, { ladder }: AppliedState): 'revision-pending' | null {
  return ladder.pendingRaise !== null && needsSpace !== 'exempt' ? 'revision-pending' : null;
}
