/**
 * Computes the hash of this member's keys at a revision, one part per turn, for clients and for comparisons between
 * members.
 */
import type { HashKVRequest, HashKVResponse } from '@understudy/protocol';
import { nextTurn } from '@understudy/state-machine';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { demandOpen } from '../member/migration-status.js';

/** Keys hashed in one turn: about a millisecond. */
const KEYS_A_TURN = 5000;

/** Computes the hash for clients. The hash of a revision stays the same when that revision is compacted, as in etcd. */
export function lastingHashKv(member: Member, { revision }: HashKVRequest): Promise<HashKVResponse> {
  return finish(member, member.state.mvcc.openLastingHash(revision));
}

/**
 * Computes the hash that members compare. It uses the current compaction, so that two members have the same hash as
 * soon as both have compacted.
 */
export async function hashKv(member: Member, { revision }: HashKVRequest): Promise<HashKVResponse> {
  // Until then, two members may have different parts of one revision.
  demandOpen(member.state);
  return finish(member, member.state.mvcc.openHash(revision));
}

async function finish(
  member: Member,
  opened: ReturnType<Member['state']['mvcc']['openLastingHash']>,
): Promise<HashKVResponse> {
  if (!opened.ok) throw errorForReason(opened.reason);
  const header = member.header();
  const end = member.metrics.works.hashRevision.startTimer();
  try {
    for (;;) {
      const found = opened.walk.step(KEYS_A_TURN);
      if (found !== null) {
        const { hash: sum, compactRevision, revision: hashRevision } = found;
        return { header, hash: sum, compactRevision, hashRevision };
      }
      await nextTurn();
    }
  } finally {
    end();
    opened.walk.close();
  }
}
