/** The record of the backups in a member's replicated state. */
import type { BackupLedger } from '@understudy/backup';
import { commands, formatId, randomId } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

type Change = Parameters<typeof commands.recordBackups.apply>[0];

export function memberLedger(member: Member, timeoutMs: () => number): BackupLedger {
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
