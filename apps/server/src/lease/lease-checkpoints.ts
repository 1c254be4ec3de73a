/**
 * A checkpoint in the log says that a lease has at most so much time left, and that it was not renewed since. So the
 * renewal of such a lease is confirmed only when the log has cleared its checkpoint; other renewals need no entry.
 *
 * One command is under way at a time, with all that has come up since the last one. That makes them few, and keeps a
 * checkpoint from overtaking the renewal that clears it.
 */
import type { LeaseCheckpoint } from '@understudy/mvcc';
import { RpcError } from '@understudy/protocol';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

/** The most checkpoints in one command, and the most renewals. */
const MAX_LEASES = 10_000;
const CHECKPOINT_BYTES = 16;

export class LeaseCheckpoints {
  readonly #member: Member;
  /** Renewed leases whose checkpoint is not cleared yet. */
  readonly #renewed = new Set<bigint>();
  #writing = false;
  /** The last command may still be applied: no checkpoint is taken until a later one has been. */
  #unsure = false;

  constructor(member: Member) {
    this.#member = member;
  }

  /**
   * Renews a lease on the leader, and returns its TTL. Null if the renewal must not be confirmed: the lease is unknown or
   * overdue, or has a checkpoint. Call `storeDue` afterwards to clear that.
   */
  renew(id: bigint, nowMs: number): number | null {
    const renewed = this.#member.state.mvcc.lessor.renew(id, nowMs);
    if (!renewed.ok) return null;
    if (!renewed.clearCheckpoint || !this.#member.supports(commands.checkpointLeases)) return renewed.ttl;
    this.#renewed.add(id);
    return null;
  }

  /** Writes the checkpoints that are due, and clears those of renewed leases. Runs on the leader. */
  storeDue(): void {
    if (!this.#writing && this.#member.supports(commands.checkpointLeases)) void this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    this.#writing = true;
    const limit = Math.min(MAX_LEASES, Math.floor(this.#member.config.maxRequestBytes / (2 * CHECKPOINT_BYTES)));
    for (let goesOn = true; goesOn;) {
      const due = this.#unsure ? [] : this.#member.state.mvcc.lessor.checkpoints(performance.now(), limit);
      const renewed = Array.from(this.#renewed).slice(0, limit);
      goesOn = (due.length > 0 || renewed.length > 0 || this.#unsure) && (await this.#write(due, renewed));
    }
    this.#writing = false;
  }

  /** False if it fails; the renewals that still have a caller are retried. */
  async #write(due: readonly LeaseCheckpoint[], renewed: readonly bigint[]): Promise<boolean> {
    const { node, logger } = this.#member;
    const cleared = renewed.map((id) => ({ id, remainingTtl: 0 }));
    try {
      // A successor may have renewed these leases, so it must not get the command.
      const call = { timeoutMs: undefined, leaderTerm: node.term };
      await this.#member.propose(commands.checkpointLeases, [...due, ...cleared], call);
      this.#unsure = false;
      for (const id of renewed) this.#renewed.delete(id);
      return true;
    } catch (error) {
      this.#unsure ||= !(error instanceof RpcError && error.outcome === 'not-applied');
      this.#renewed.clear();
      logger.debug({ err: error }, 'could not store the remaining time of leases');
      return false;
    }
  }
}
