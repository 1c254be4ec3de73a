/**
 * Checks that all members have the same keys, by hashes over the history up to one revision, as in etcd. The leader
 * checks at an interval, and a member before it serves. Damage on a disk is found by checksums when it is read; this
 * check finds what no member can detect alone: that the same log led to different keys.
 */

import { formatId } from '@understudy/cluster/internal/tables';
import { AlarmType as StateAlarm } from '@understudy/mvcc';
import { AlarmType } from '@understudy/protocol';
import type { Config } from '../config/config.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Member } from '../member/member.js';
import { findMismatch, type MemberHash, unequalHash } from './compare-hashes.js';
import { askHash, hashKv, toMemberHash } from './hash-kv.js';

/** How long the initial check retries an unreachable peer. */
const RETRY_TIMEOUT_MS = 5000;
const RETRY_INTERVAL_MS = 100;

type CheckIntervals = Pick<Config, 'corruptCheckIntervalMs' | 'compactHashCheckIntervalMs'>;

export class CorruptionCheck {
  readonly #member: Member;
  readonly #peers: Pick<LeaderCalls, 'ask'>;
  readonly #timers: readonly NodeJS.Timeout[];
  #running = false;
  /** The compaction after which the members were last compared. */
  #comparedAt: number;

  /** If an interval is 0, the leader does not check for that reason. */
  constructor(
    member: Member,
    peers: Pick<LeaderCalls, 'ask'>,
    { corruptCheckIntervalMs, compactHashCheckIntervalMs }: CheckIntervals,
  ) {
    this.#member = member;
    this.#peers = peers;
    this.#comparedAt = member.state.mvcc.compactedRevision;
    const every = (ms: number, check: () => void): NodeJS.Timeout[] => (ms === 0 ? [] : [setInterval(check, ms)]);
    this.#timers = [
      ...every(corruptCheckIntervalMs, () => void this.#tick()),
      ...every(compactHashCheckIntervalMs, () => {
        if (member.state.mvcc.compactedRevision !== this.#comparedAt) void this.#tick();
      }),
    ];
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  /** To be called before the member serves. Throws if a peer has other keys at this member's revision. */
  async beforeServing(): Promise<void> {
    const { logger, id, state } = this.#member;
    if (state.ladder.migration.isClosed) return;
    const own = await this.#own();
    const until = performance.now() + RETRY_TIMEOUT_MS;
    const asked = this.#others().map(async (peer) => ({ peer, answer: await this.#askUntil(peer, own, until) }));
    for (const { peer, answer } of await Promise.all(asked)) {
      const fields = { peer: formatId(peer), revision: own.hashRevision };
      if (answer === null) logger.warn(fields, 'a peer did not return the hash of its keys');
      else if (answer.compactRevision !== own.compactRevision) {
        logger.warn({ ...fields, compacted: answer.compactRevision }, 'a peer has compacted to another revision');
      }
      const why = answer === null ? null : unequalHash(own, answer);
      if (why === null) continue;
      throw new Error(
        `--initial-corrupt-check: member ${formatId(id)} and its peer ${formatId(peer)} have different keys, ${why}; find out which is wrong, then remove that member and add it again with an empty --data-dir`,
      );
    }
    logger.info({ revision: own.hashRevision }, 'no peer that answered has other keys');
  }

  async #tick(): Promise<void> {
    const { logger, node, state } = this.#member;
    if (this.#running || !node.isLeader || state.ladder.migration.isClosed) return;
    this.#running = true;
    try {
      await this.#asLeader();
    } catch (error) {
      logger.warn({ err: error }, 'the check for corruption failed');
    }
    this.#running = false;
  }

  async #asLeader(): Promise<void> {
    const { logger, node, state } = this.#member;
    const before = await this.#own();
    const asked = await Promise.all(this.#others().map((peer) => this.#ask(peer, before)));
    // Ensures that this member still leads, and has applied everything that a peer can have applied.
    await node.readBarrier();
    const after = await this.#own();
    const answers = asked.filter((answer) => answer !== null);
    // A peer that has not compacted yet cannot be verified, so the next check must come soon.
    const { compactRevision } = before;
    if (answers.every((answer) => answer.compactRevision === compactRevision)) this.#comparedAt = compactRevision;
    const found = findMismatch(before, after, answers);
    if (found === null) {
      logger.debug({ revision: before.hashRevision, peers: answers.length }, 'no member has other keys');
      return;
    }
    logger.error({ peer: formatId(found.member), why: found.why }, 'a member has other keys than its leader');
    const known = state.mvcc.alarms.list(StateAlarm.corrupt).some(({ memberId }) => memberId === found.member);
    if (!known) await this.#member.raiseAlarm(AlarmType.CORRUPT, found.member);
  }

  async #own(): Promise<MemberHash> {
    return toMemberHash(this.#member.id, await hashKv(this.#member, { revision: 0 }));
  }

  #others(): number[] {
    const { voters, learners } = this.#member.state.confState;
    return [...voters, ...learners].filter((id) => id !== this.#member.id);
  }

  /** Null if the peer does not answer, lags behind, or has compacted that revision. */
  async #ask(peer: number, { hashRevision }: MemberHash): Promise<MemberHash | null> {
    try {
      return await askHash(this.#peers, peer, hashRevision);
    } catch (error) {
      this.#member.logger.debug({ err: error, peer: formatId(peer) }, 'a peer gave no hash');
      return null;
    }
  }

  async #askUntil(peer: number, own: MemberHash, untilMs: number): Promise<MemberHash | null> {
    for (;;) {
      const answer = await this.#ask(peer, own);
      if (answer !== null || performance.now() >= untilMs) return answer;
      await new Promise((resolve) => setTimeout(resolve, RETRY_INTERVAL_MS));
    }
  }
}
