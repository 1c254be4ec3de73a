/** `ctl backup reset`: the operator's answer to a store that lacks the cluster's backups, or has those of another. */
import { NEXT_TIMELINE } from '@understudy/backup/internal';
import type { BackupStatus } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { commands, formatId } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

/** `status` is the leader's. Resolves with the URL that the reset applies to; empty if there is nothing to reset. */
export async function resetBackups(member: Member, status: BackupStatus, call: Call): Promise<string> {
  await member.readBarrier(call);
  const { location: before } = member.state.ladder.backups;
  const isConfigured = status.enabled && status.problem !== 'backup-unconfigured';
  const hasTimeline = before?.url === status.url && before.timeline !== NEXT_TIMELINE;
  // The permission names its prefix, so that it does not extend to a later, mistaken --backup-url.
  const permission = { url: status.url, clusterId: formatId(member.clusterId), timeline: NEXT_TIMELINE, head: null };
  const location = isConfigured && !hasTimeline ? permission : null;
  const url = (location ?? before)?.url;
  if (url === undefined) return '';
  await member.propose(commands.recordBackups, { kind: 'move', location }, call);
  member.logger.warn({ url }, 'an operator has reset the record of the backups');
  return url;
}
