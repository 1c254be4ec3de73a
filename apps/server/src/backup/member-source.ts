/** A member as the source of backups. */
import type { BackupLedger, BackupSource } from '@understudy/backup';
import { formatId, randomId } from '@understudy/cluster/internal/tables';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { isClosed } from '../member/migration-status.js';
import { isRaisePending } from '../member/pending-raise.js';
import type { Lag } from './lag.js';

type Change = Parameters<typeof commands.recordBackups.apply>[0];

/** Empty if the state can be backed up. */
export function whyNoBackups(member: Member): string {
  if (member.isOutvoted) return 'the keys of this member differ from those of a majority';
  if (isRaisePending(member)) return 'backups wait until a leader has raised the restored revision';
  // Until then, the history has gaps, and the leases are placeholders.
  return isClosed(member) ? 'backups wait until the migration from etcd has finished' : '';
}

/** `timeoutMs` limits each wait for the leader. */
export function memberSource(member: Member, lag: Lag, timeoutMs: () => number): BackupSource {
  const { state, node } = member;
  const clusterId = formatId(member.clusterId);
  const ledger = memberLedger(member, timeoutMs);
  const catchUp = async (): Promise<void> => {
    await node.readBarrier({ timeoutMs: timeoutMs() }).catch((cause: Error) => {
      throw new Error(`no leader confirms that this member has every write: ${cause.message}`, { cause });
    });
  };
  const demandState = (): void => {
    const why = whyNoBackups(member);
    if (why !== '') throw new Error(why);
  };
  return {
    get mvcc() {
      return state.mvcc;
    },
    get index() {
      return state.applied.index;
    },
    get policy() {
      return state.ladder.policyVersion === 0 ? null : state.ladder.policyFields;
    },
    get ledger() {
      return member.supports(commands.recordBackups) ? ledger : null;
    },
    get bump() {
      return state.ladder.backups.bump;
    },
    get isLagging() {
      return lag.isLagging(state.applied.index, performance.now());
    },
    catchUp,
    whenWhole: (read) =>
      state.whenWhole(() => {
        demandState();
        return read();
      }),
    async owner() {
      // The leader has named it before it gave out the duty.
      if (state.ladder.backups.ownerId === null) await catchUp();
      const { ownerId, restoredFrom } = state.ladder.backups;
      if (ownerId === null) throw new Error('the cluster has not named the owner of its backups yet');
      return { ownerId, restoredFrom, clusterId };
    },
    async openSnapshot() {
      demandState();
      const { index, revision, file, close } = await state.openExport();
      return { index, revision, chunks: file({ clusterId, memberId: formatId(member.id) }), close };
    },
  };
}

/** The record of the backups in a member's replicated state. */
function memberLedger(member: Member, timeoutMs: () => number): BackupLedger {
  const { state } = member;
  const writerId = formatId(randomId());
  const hasWriter = (id: string): boolean => state.ladder.backups.writers?.includes(id) === true;
  const commit = async (change: Change): Promise<void> => {
    const call = { timeoutMs: timeoutMs() };
    const result = await member.propose(commands.recordBackups, change, call).catch((cause: Error) => {
      throw new Error(`the cluster could not record its backups: ${cause.message}`, { cause });
    });
    if (!result.ok) throw new Error(`the cluster did not record the backup: ${result.reason}`);
  };
  return {
    get location() {
      return state.ladder.backups.location ?? null;
    },
    writerId,
    hasWriter,
    register: async () => (hasWriter(writerId) ? undefined : commit({ kind: 'register', writerId })),
    move: (location) => commit({ kind: 'move', location }),
    advance: (location) => commit({ kind: 'advance', location }),
  };
}
