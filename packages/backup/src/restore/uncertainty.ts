/** Says what a replayed chain does not know about the requested state. Pure. */
import type { Backup } from '../format/names.js';
import type { ChosenChain } from './choose-chain.js';
import { wasJumpedOver } from './clock-jump.js';
import { isoTime } from './iso-time.js';
import type { Replay } from './replay.js';

/** Null if the state is that of the requested time, or if none was requested. */
export function timeWarning(
  { limit, revision, provenance }: Replay,
  { backups, chain, lastAliveMs }: ChosenChain,
): string | null {
  if (limit.timeMs === Infinity) return null;
  const time = isoTime(limit.timeMs);
  if (limit.isAmbiguous(backups, chain.at(-1) as Backup) || wasJumpedOver(backups, limit.timeMs)) {
    return `a clock was stepped around ${time}, so revision ${revision} may not be the state of that time; restore by revision to be exact`;
  }
  if (limit.isUnknown && limit.uncertainRevision === revision) {
    return `users, roles or the policy changed after revision ${revision} at an unknown time, possibly before ${time}; the restored state lacks that change`;
  }
  if (limit.isUnknown) {
    return `the backups do not know when revisions ${revision + 1} to ${limit.uncertainRevision} were made. Revision ${revision} is restored, but the state of ${time} may be any of them, with other users; restore by revision to choose`;
  }
  if (!limit.isReached && provenance?.unconfirmed) {
    return `the backup writer had no leader, so writes after revision ${revision} may have been made before ${time}`;
  }
  if (!limit.isReached && limit.timeMs > lastAliveMs) {
    return `the backups end at ${isoTime(lastAliveMs)}, with revision ${revision}; the cluster may have taken more writes before ${time}`;
  }
  return null;
}

/** Null if users, roles and the policy are exact. `hasOwnAccess` is false if the users are those of another state. */
export function settingsWarning({ unknownSettings, access }: Replay, hasOwnAccess: boolean): string | null {
  if (unknownSettings === null) return null;
  const { fromRevision, toRevision, usedRevision } = unknownSettings;
  if (!hasOwnAccess) {
    return `the backups do not know how the policy changed between revisions ${fromRevision} and ${toRevision}. That of revision ${usedRevision} is restored`;
  }
  return `the backups do not know how users, roles and the policy changed between revisions ${fromRevision} and ${toRevision}. Those of revision ${usedRevision} are restored, with authentication ${access.authEnabled ? 'enabled' : 'disabled'}`;
}
