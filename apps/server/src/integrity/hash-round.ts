/**
 * One comparison of this member's keys with those of the voters; a leader asks the learners too. It uses only calls that the
 * last release answers, and writes nothing to the log.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { etcdErrorName, RpcError, type StatePosition } from '@understudy/protocol';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { MemberHash } from '../maintenance/compare-hashes.js';
import { askHash, hashKv, toMemberHash } from '../maintenance/hash-kv.js';
import type { Member } from '../member/member.js';
import { isClosed } from '../member/migration-status.js';
import { isRaisePending } from '../member/pending-raise.js';
import { askReport } from './repair-peers.js';
import { type Answer, contradict, type Verdict, verdictsOf } from './verdicts.js';

/** A peer that has not applied the revision yet is asked again after each of these pauses. */
const LAG_PAUSES_MS = [50, 200, 1000];
/** A busy member gives a hash only a small share of its time. */
const TIMEOUT_PER_COST = 100;

export interface HashRound {
  /** The hash of this member covers its entries up to this index. */
  readonly index: number;
  readonly revision: number;
  readonly voters: readonly number[];
  readonly verdicts: ReadonlyMap<number, Verdict>;
  /** The peers that say themselves that they need a repair. They were not compared. */
  readonly repairing: readonly number[];
}

export interface HashRoundDeps {
  readonly member: Member;
  readonly calls: Pick<LeaderCalls, 'ask'>;
  /** Gets the CPU time of this member's hash, and the longest that a peer reports for one of its own. */
  readonly onCost: (ownMs: number, peerMs: number) => void;
}

/** Null if this member cannot be compared now. Rejects if no quorum confirms that it is current. */
export async function compareHashes(deps: HashRoundDeps): Promise<HashRound | null> {
  const { member, calls, onCost } = deps;
  const { node, state } = member;
  const { mvcc } = state;
  const before = state.position;
  if (before === null || !isComparable(member)) return null;
  const { voters, learners } = state.confState;
  // A verdict holds for one state and one set of voters.
  const isValid = (): boolean =>
    isComparable(member) && state.mvcc === mvcc && state.confState.voters.join() === voters.join();

  const ids = [...voters, ...(node.isLeader ? learners : [])].filter((id) => id !== member.id);
  const reports = await Promise.all(
    ids.map(async (id) => ({ id, own: (await askReport(member, calls, id))?.integrity })),
  );
  // This member then has every entry that a peer had applied when it answered.
  await node.readBarrier();
  const after = state.position;
  if (after === null || !isValid()) return null;

  const healthy = reports.filter(({ own }) => own?.corrupt === false);
  const isElsewhere = (position: StatePosition | undefined): position is StatePosition =>
    position !== undefined && (contradict(before, position) || contradict(after, position));
  // Those peers may never reach this member's revision, and must still be compared with each other.
  const theirRevision = Math.min(
    ...healthy.map(({ own }) => (isElsewhere(own?.position) ? own.position.revision : Infinity)),
  );
  const peerMs = Math.max(0, ...healthy.map(({ own }) => own?.hashMs ?? 0));
  const answerOf = (hash: MemberHash, elsewhere: boolean): Answer => {
    const protocol = state.members.get(hash.member)?.protocol?.max ?? Number.POSITIVE_INFINITY;
    return { ...hash, protocol, isElsewhere: elsewhere };
  };
  const [own, ...peers] = await Promise.all([
    hashKv(member, after, (ownMs) => onCost(ownMs, peerMs)),
    ...healthy.map(async ({ id, own: report }) => {
      const elsewhere = isElsewhere(report?.position);
      const hash = await askPatiently(deps, id, elsewhere ? theirRevision : after.revision, TIMEOUT_PER_COST * peerMs);
      return hash === null ? [] : answerOf(hash, elsewhere);
    }),
  ]);
  const verdicts = verdictsOf(answerOf(toMemberHash(member.id, own), false), peers.flat(), voters);
  // A member that lags may not know that the voters have changed.
  if ([...verdicts.values()].some((verdict) => verdict !== 'agrees')) await node.readBarrier();
  if (!isValid()) return null;
  const repairing = reports.flatMap(({ id, own: report }) => (report?.corrupt ? id : []));
  return { index: after.index, revision: after.revision, voters, verdicts, repairing };
}

/** During a migration, two members may have different parts of one revision. A joint configuration has two majorities. */
function isComparable(member: Member): boolean {
  const { state } = member;
  if (member.isStateLost || member.lacksData || state.integrity.status().corruption !== null) return false;
  return !isClosed(member) && !isRaisePending(member) && state.confState.votersOutgoing.length === 0;
}

/** Null if the peer does not answer, lags for long, or has compacted that revision. */
async function askPatiently(
  { calls }: HashRoundDeps,
  peer: number,
  revision: number,
  leastTimeoutMs: number,
): Promise<MemberHash | null> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await askHash(calls, peer, revision, leastTimeoutMs);
    } catch (error) {
      const pauseMs = LAG_PAUSES_MS[attempt];
      const lags = error instanceof RpcError && etcdErrorName(error.text) === 'futureRevision';
      if (!lags || pauseMs === undefined) return null;
      await delay(pauseMs, undefined, { ref: false });
    }
  }
}
