/**
 * The leader revokes expired leases through the log. A new leader gives a lease its whole time again, or what is left
 * since its checkpoint, and an election timeout more, so that none expires earlier than its holder expects. Every member
 * counts the time since the checkpoints, but only while there is a leader: without one, no holder can renew.
 */

import { repeatWithTime } from '@understudy/cluster/internal/machine';
import { AlarmType } from '@understudy/mvcc';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { isRaisePending } from '../member/pending-raise.js';
import type { LeaseCheckpoints } from './lease-checkpoints.js';

const CHECK_INTERVAL_MS = 100;
/** The most revocations under way; the requests of clients come between two such batches. */
const MAX_REVOKES = 1000;

export class LeaseExpiry {
  readonly #member: Member;
  readonly #checkpoints: LeaseCheckpoints;
  readonly #endChecks: () => void;
  /** The last term in which this member knew a leader, and for how long it did. */
  #tenure = { term: 0, ms: 0 };
  /** The same time of the leader before that one. */
  #formerTenureMs = 0;
  #revoking = false;
  #stopped = false;

  constructor(member: Member, checkpoints: LeaseCheckpoints) {
    this.#member = member;
    this.#checkpoints = checkpoints;
    this.#endChecks = repeatWithTime(member, CHECK_INTERVAL_MS, (elapsedMs) => {
      this.#count(elapsedMs);
      this.#check();
    });
    member.state.on('ladder', () => this.#check());
  }

  /** To be called at every change of leader, and after a snapshot was installed. */
  leadershipChanged(): void {
    const { node } = this.#member;
    this.#count(0);
    this.#check();
    // When the barrier resolves, an entry of this term is applied. If it fails, the next check tries again.
    if (node.isLeader)
      node.readBarrier().then(
        () => this.#check(),
        () => undefined,
      );
  }

  stop(): void {
    this.#stopped = true;
    this.#endChecks();
  }

  #count(elapsedMs: number): void {
    const { node, state } = this.#member;
    if (node.leader === 0) return;
    if (node.term !== this.#tenure.term) {
      this.#formerTenureMs = this.#tenure.ms;
      this.#tenure = { term: node.term, ms: 0 };
    }
    this.#tenure.ms += elapsedMs;
    state.mvcc.lessor.elapse(elapsedMs);
  }

  /**
   * A leader takes the leases over only once an entry of its term is applied: until then, the previous leader's
   * revocation of a lease may still be committed, and would end a lease that was renewed here.
   */
  #check(): void {
    const { node, state, config } = this.#member;
    const { lessor } = state.mvcc;
    // During a move from etcd, leases are etcd's to end. Each begins anew when the cluster opens.
    const decides = node.isLeader && !state.ladder.migration.isClosed && !isRaisePending(this.#member);
    if (!decides && lessor.primary) lessor.demote();
    if (!decides || state.applied.term !== node.term) return;
    if (!lessor.primary) lessor.promote(performance.now(), config.electionTimeoutMs, this.#formerTenureMs);
    if (this.#stopped) return;
    this.#checkpoints.storeDue();
    if (!this.#revoking) void this.#revokeExpired();
  }

  async #revokeExpired(): Promise<void> {
    const { node, state, logger } = this.#member;
    this.#revoking = true;
    try {
      // The alarm refuses revocations; overdue leases are revoked when it is disarmed.
      while (!this.#stopped && !state.mvcc.alarms.active(AlarmType.corrupt)) {
        const { term } = node;
        const expired = state.mvcc.lessor.expired(performance.now(), MAX_REVOKES);
        if (expired.length === 0) return;
        await Promise.all(expired.map((lease) => this.#member.propose(commands.expireLease, { lease, term })));
      }
    } catch (error) {
      // They stay overdue, and a later check revokes them.
      logger.debug({ err: error }, 'could not revoke expired leases');
    } finally {
      this.#revoking = false;
    }
  }
}
