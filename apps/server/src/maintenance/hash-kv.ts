/**
 * Computes the hash of this member's keys at a revision, in steps, for clients and for comparisons between
 * members.
 */
import type { HashKVRequest, HashKVResponse } from '@understudy/protocol';
import { runTask, type Task } from '@understudy/protocol/internal';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { demandOpen } from '../member/migration-status.js';

const KEYS_PER_STEP = 500;

/** Computes the hash for clients. The hash of a revision stays the same when that revision is compacted, as in etcd. */
export function lastingHashKv(member: Member, { revision }: HashKVRequest): Promise<HashKVResponse> {
  return runTask(
    {},
    hash(member, () => member.state.mvcc.openLastingHash(revision)),
  );
}

/**
 * Computes the hash that members compare. It uses the current compaction, so that two members have the same hash as
 * soon as both have compacted.
 */
export async function hashKv(member: Member, { revision }: HashKVRequest): Promise<HashKVResponse> {
  // Until then, two members may have different parts of one revision.
  demandOpen(member.state);
  return runTask(
    {},
    hash(member, () => member.state.mvcc.openHash(revision)),
  );
}

function* hash(
  member: Member,
  open: () => ReturnType<Member['state']['mvcc']['openLastingHash']>,
): Task<HashKVResponse> {
  const opened = open();
  if (!opened.ok) throw errorForReason(opened.reason);
  const header = member.header();
  const end = member.metrics.works.hashRevision.startTimer();
  try {
    for (;;) {
      const found = opened.walk.step(KEYS_PER_STEP);
      if (found !== null) {
        const { hash: sum, compactRevision, revision: hashRevision } = found;
        return { header, hash: sum, compactRevision, hashRevision };
      }
      yield;
    }
  } finally {
    end();
    opened.walk.close();
  }
}
