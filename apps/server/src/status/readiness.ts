/**
 * Checks whether this member would now serve a write or a linearizable read. It makes such a read, as etcd's /health
 * does.
 */
import { KVService } from '@understudy/protocol';
import { type HealthQuestion, type NamedChecks, toRpcError } from '@understudy/rpc-server';
import { awaitsRoot } from '../auth/initial-root.js';
import { refusesClients } from '../dispatch/learner-role.js';
import { ownProblems, storeAlarms } from '../member/health/problems.js';
import type { Member } from '../member/member.js';
import { MigrationGate } from '../migration/migration-gate.js';
import { quorumTimeoutMs } from './quorum-timeout.js';

const MIN_READ_TIMEOUT_MS = 1000;

/** The problems that fail the check of the disk, by code, with the reason that a probe gets. */
const DISK_REASONS: Readonly<Record<string, string>> = {
  'disk-stalled': 'DISK STALLED',
  'disk-full': 'DISK NOSPACE',
  'disk-failed': 'DISK FAILED',
};

/** All checks, unless the request excludes some. */
const ALL: HealthQuestion = { exclude: [], serializable: false };

/** The reason, in etcd's words if it has any; null if the member is ready. Never rejects. */
export async function notReady(member: Member, question = ALL): Promise<string | null> {
  const { node, state } = member;
  const { exclude, serializable } = question;
  const isLeftOut = (alarm: string): boolean => exclude.includes(alarm);
  const corrupt = serializable ? null : whyCorrupt(member);
  if (corrupt !== null) return corrupt;
  if (!serializable && node.leader === 0) return 'RAFT NO LEADER';
  if (!serializable && refusesClients(member)) return 'LEARNER';
  const disk = whyNoWrite(member);
  // The serializable question is that of liveness probes, and a restart does not fix a disk.
  if (disk === DISK_REASONS['disk-full'] ? !isLeftOut('NOSPACE') : disk !== null && !serializable) return disk;
  const alarms = storeAlarms(state).map(({ code }) => code);
  const alarm = alarms.find((name) => !isLeftOut(name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  return serializable ? null : whyNoRead(member);
}

/** A member that lacks some records stays ready if no other member would serve its clients better. */
function whyCorrupt({ state, repair, isStateLost }: Member): string | null {
  const { corruption } = state.integrity.status();
  const isImpaired = isStateLost || corruption?.blocksApply || (corruption?.lacksCopies && repair.hasHealthyPeer);
  return isImpaired ? `STATE CORRUPT: ${repair.obstacle || 'it is being repaired'}` : null;
}

function whyNoWrite(member: Member): string | null {
  return ownProblems(member).flatMap(({ code }) => DISK_REASONS[code] ?? [])[0] ?? null;
}

/** The reason why a linearizable read fails now; null if it does not. Never rejects. */
async function whyNoRead(member: Member): Promise<string | null> {
  if (member.secondLeader?.isAhead) return `SECOND LEADER: ${member.secondLeader.detail}`;
  try {
    await member.readBarrier({ raw: null, timeoutMs: quorumTimeoutMs(member, MIN_READ_TIMEOUT_MS) });
    return awaitsRoot(member) ? 'AUTHENTICATION NOT ENABLED YET' : null;
  } catch (error) {
    return `QGET ERROR:${toRpcError(error).text}`;
  }
}

/**
 * The checks of /readyz: etcd's, and one of the disk. A member beyond its quota still serves reads, and is ready. So is
 * one that `isServedByVoter`, whatever its own state has.
 */
export function readyChecks(member: Member, isServedByVoter?: () => Promise<boolean>): NamedChecks {
  const { node, state } = member;
  return {
    data_corruption: async () =>
      storeAlarms(state).some(({ code }) => code === 'CORRUPT') ? 'ALARM CORRUPT' : whyCorrupt(member),
    disk_writable: async () => whyNoWrite(member),
    // Answered from memory, as long as the process is live.
    serializable_read: async () => null,
    linearizable_read: async () => {
      if ((await isServedByVoter?.()) === true) return null;
      return node.leader === 0 ? 'RAFT NO LEADER' : whyNoRead(member);
    },
    non_learner: async () => (refusesClients(member) ? 'LEARNER' : null),
  };
}

/** The check /readyz/reader: null if this member is a reader that serves every kind of read now. Never rejects. */
export async function whyNoReader(member: Member): Promise<string | null> {
  if (!member.isReader) return 'NOT A READER';
  try {
    new MigrationGate(member).check(KVService.methods.range, { raw: null, timeoutMs: undefined });
    await member.staleness.check();
  } catch (error) {
    return toRpcError(error).text;
  }
  return whyCorrupt(member) ?? whyNoRead(member);
}

/** The first check of /readyz that fails; null if none does. Never rejects. */
export async function whyNotReady(member: Member): Promise<string | null> {
  for (const check of Object.values(readyChecks(member))) {
    const fault = await check();
    if (fault !== null) return fault;
  }
  return null;
}
