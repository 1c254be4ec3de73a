/**
 * The leader's side of renewals. A quorum confirms the leader after the requests have arrived, so a successor is elected
 * later still, and gives each lease its whole time again. Nothing else is awaited: a lease whose outcome depends on the
 * leader's disk is reported as undecided, and does not delay the rest of its batch.
 */
import { AlarmType } from '@understudy/mvcc';
import { etcdErrors, type LeaseKeepAliveResponse, RpcError } from '@understudy/protocol';
import type { UnappliedCommands } from '../dispatch/unapplied-commands.js';
import { fromRaft } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { Outcome, type WithBatch } from './forwarded-renewal.js';
import type { LeaseCheckpoints } from './lease-checkpoints.js';

export interface RenewalDeps {
  readonly member: Member;
  readonly checkpoints: LeaseCheckpoints;
  readonly unapplied: UnappliedCommands;
}

/** The response has an outcome for each id. Throws RpcError. */
export async function renewBatch(deps: RenewalDeps, ids: BigInt64Array): Promise<WithBatch<LeaseKeepAliveResponse>> {
  const { member, checkpoints, unapplied } = deps;
  const { term } = member.node;
  checkPrimary(member, term);
  // Renewed on arrival too, so that no lease expires while the quorum is asked.
  const arrivedMs = performance.now();
  for (const id of ids) checkpoints.renew(id, arrivedMs);
  checkpoints.storeDue();
  try {
    await member.node.commitBarrier();
  } catch (error) {
    throw fromRaft(error);
  }
  // A deposed leader passes the barrier too: its successor answers.
  checkPrimary(member, term);
  const isKnown = unapplied.refresh();
  const nowMs = performance.now();
  const batch = ids.map((id) => BigInt(isKnown ? decide(deps, id, nowMs) : Outcome.undecided));
  return { header: member.header(), id: 0n, ttl: 0, batch };
}

function checkPrimary({ node, state }: Member, term: number): void {
  if (!node.isLeader || node.term !== term || !state.mvcc.lessor.primary) throw RpcError.from(etcdErrors.notLeader);
}

function decide({ member, checkpoints, unapplied }: RenewalDeps, id: bigint, nowMs: number): number {
  const { lessor, alarms } = member.state.mvcc;
  const secondsLeft = lessor.remaining(id, nowMs);
  if (secondsLeft === undefined) return unapplied.may('grant', id) ? Outcome.undecided : Outcome.gone;
  if (unapplied.may('revoke', id)) return Outcome.undecided;
  const ttl = checkpoints.renew(id, nowMs);
  // An overdue lease is gone only once its revocation is applied: a successor could still extend it.
  if (ttl === null) return secondsLeft <= 0 && alarms.active(AlarmType.corrupt) ? Outcome.corrupt : Outcome.undecided;
  member.metrics.counts.leasesRenewed += 1;
  return ttl;
}
