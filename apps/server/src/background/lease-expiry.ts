/**
 * The leader revokes expired leases through the log, and stores the remaining time of long leases in it at intervals
 * (checkpoints). A new leader gives every lease the time of its last checkpoint and an election timeout more, so that
 * none expires earlier than its holder expects.
 */
import { AlarmType, type LeaseCheckpoint } from '@understudy/mvcc';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { repeat } from '../member/repeat.js';
import type { Logger } from '../telemetry/logger.js';

const CHECK_INTERVAL_MS = 500;
/** The most leases revoked in one check; the others are revoked in the next. */
const MAX_REVOKES = 1000;
/** The most leases in one command. */
const MAX_CHECKPOINTS = 1000;

export class LeaseExpiry {
  readonly #member: Member;
  readonly #logger: Logger;
  readonly stop: () => void;

  constructor(member: Member, logger: Logger) {
    this.#member = member;
    this.#logger = logger;
    this.stop = repeat(member, CHECK_INTERVAL_MS, () => this.#check());
  }

  /** To be called at every change of leader, and after a snapshot was installed. */
  leadershipChanged(): void {
    const { node } = this.#member;
    this.#takeOver();
    // When the barrier resolves, an entry of this term is applied. If it fails, the next check tries again.
    if (node.isLeader)
      node.readBarrier().then(
        () => this.#takeOver(),
        () => undefined,
      );
  }

  /**
   * Only once an entry of this term is applied: until then, the previous leader's revocation of a lease may still be
   * committed, and would end a lease that was renewed here.
   */
  #takeOver(): void {
    const { node, state, config } = this.#member;
    const { lessor } = state.mvcc;
    const settled = state.applied.term === node.term;
    if (node.isLeader && settled && !lessor.primary) lessor.promote(performance.now(), config.electionTimeoutMs);
    else if (!node.isLeader && lessor.primary) lessor.demote();
  }

  #check(): void {
    this.#takeOver();
    const { state } = this.#member;
    const { lessor } = state.mvcc;
    if (!lessor.primary) return;
    const checkpoints = lessor.checkpoints(performance.now(), MAX_CHECKPOINTS);
    if (checkpoints.length > 0 && this.#member.supports(commands.checkpointLeases)) this.#store(checkpoints);
    // The alarm refuses revocations; overdue leases are revoked when it is disarmed.
    if (state.mvcc.alarms.active(AlarmType.corrupt)) return;
    for (const id of lessor.expired(performance.now(), MAX_REVOKES)) this.#revoke(id);
  }

  #store(checkpoints: readonly LeaseCheckpoint[]): void {
    this.#member
      .propose(commands.checkpointLeases, checkpoints)
      .catch((error: unknown) => this.#logger.debug({ err: error }, 'could not store the remaining time of leases'));
  }

  #revoke(id: bigint): void {
    const expiry = { lease: id, term: this.#member.node.term };
    this.#member.propose(commands.expireLease, expiry).catch((error: unknown) => {
      // The lease stays overdue, and the next check revokes it.
      this.#logger.debug({ err: error, lease: id.toString(16) }, 'could not revoke an expired lease');
    });
  }
}
