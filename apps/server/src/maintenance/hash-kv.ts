/**
 * Computes the hash of this member's keys at a revision, in steps, for clients and for comparisons between
 * members.
 */
import { type HashKVRequest, type HashKVResponse, MaintenanceService } from '@understudy/protocol';
import { type Requester, runTask, type Task } from '@understudy/protocol/internal';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { demandOpen } from '../member/migration-status.js';
import type { MemberHash } from './compare-hashes.js';

const KEYS_PER_STEP = 500;
/** A step that seems to take longer was interrupted, as by a pause of the process. */
const MAX_STEP_MS = 5;
/** Long, since a member may have much to hash. */
const ANSWER_TIMEOUT_MS = 30_000;

/** Computes the hash for clients. The hash of a revision stays the same when that revision is compacted, as in etcd. */
export function lastingHashKv(member: Member, { revision }: HashKVRequest, caller: Requester): Promise<HashKVResponse> {
  return runTask(
    caller,
    hash(member, () => member.state.mvcc.openLastingHash(revision)),
  );
}

/**
 * Computes the hash that members compare. It uses the current compaction, so that two members have the same hash as
 * soon as both have compacted. `onCost` gets the time that its steps took.
 */
export async function hashKv(
  member: Member,
  { revision }: HashKVRequest,
  onCost?: (ms: number) => void,
): Promise<HashKVResponse> {
  // Until then, two members may have different parts of one revision.
  demandOpen(member.state);
  return runTask(
    {},
    hash(member, () => member.state.mvcc.openHash(revision), onCost),
  );
}

/** Asks a peer for its `hashKv`. Throws RpcError. */
export async function askHash(
  calls: Pick<LeaderCalls, 'ask'>,
  peer: number,
  revision: number,
  leastTimeoutMs = 0,
): Promise<MemberHash> {
  const timeoutMs = Math.max(ANSWER_TIMEOUT_MS, leastTimeoutMs);
  return toMemberHash(peer, await calls.ask(peer, MaintenanceService.methods.hashKV, { revision }, timeoutMs));
}

export function toMemberHash(member: number, answer: HashKVResponse): MemberHash {
  const { hash: sum, hashRevision, compactRevision, header } = answer;
  return { member, hash: sum, hashRevision, compactRevision, revision: header?.revision ?? 0 };
}

function* hash(
  member: Member,
  open: () => ReturnType<Member['state']['mvcc']['openLastingHash']>,
  onCost?: (ms: number) => void,
): Task<HashKVResponse> {
  const opened = open();
  if (!opened.ok) throw errorForReason(opened.reason);
  const header = member.header();
  const end = member.metrics.works.hashRevision.startTimer();
  let costMs = 0;
  try {
    for (;;) {
      const beganMs = performance.now();
      const found = opened.walk.step(KEYS_PER_STEP);
      costMs += Math.min(performance.now() - beganMs, MAX_STEP_MS);
      if (found !== null) {
        const { hash: sum, compactRevision, revision: hashRevision } = found;
        return { header, hash: sum, compactRevision, hashRevision };
      }
      yield;
    }
  } finally {
    end();
    onCost?.(costMs);
    opened.walk.close();
  }
}
