/**
 * A checkpoint in the log says that a lease has at most so much time left, and that it was not renewed since. So the
 * renewal of such a lease is answered only when the log has cleared its checkpoint; other renewals need no entry.
 *
 * One command is under way at a time, with all that has come up since the last one. That makes them few, and keeps a
 * checkpoint from overtaking the renewal that clears it.
 */
import type { LeaseCheckpoint, Lessor } from '@understudy/mvcc';
import { RpcError } from '@understudy/protocol';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

/** The most checkpoints in one command, and the most renewals. */
const MAX_LEASES = 1000;

interface Renewal {
  readonly id: bigint;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class LeaseCheckpoints {
  readonly #member: Member;
  /** They wait for the next command. */
  readonly #renewals: Renewal[] = [];
  #writing = false;
  /** The last command may still be applied: no checkpoint is taken until a later one has been. */
  #unsure = false;

  constructor(member: Member) {
    this.#member = member;
  }

  /** Renews a lease on the leader, as its lessor does. Rejects if its checkpoint cannot be cleared. */
  async renew(id: bigint): Promise<ReturnType<Lessor['renew']>> {
    const renewed = this.#member.state.mvcc.lessor.renew(id, performance.now());
    if (renewed.ok && renewed.clearCheckpoint && this.#member.supports(commands.checkpointLeases)) {
      await new Promise<void>((resolve, reject) => {
        this.#renewals.push({ id, resolve, reject });
        this.storeDue();
      });
    }
    return renewed;
  }

  /** Writes the checkpoints that are due. Runs on the leader. */
  storeDue(): void {
    if (!this.#writing && this.#member.supports(commands.checkpointLeases)) void this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    this.#writing = true;
    for (let goesOn = true; goesOn; ) {
      const due = this.#unsure ? [] : this.#member.state.mvcc.lessor.checkpoints(performance.now(), MAX_LEASES);
      const renewals = this.#renewals.splice(0, MAX_LEASES);
      goesOn = (due.length > 0 || renewals.length > 0 || this.#unsure) && (await this.#write(due, renewals));
    }
    this.#writing = false;
  }

  /** False if it fails; all renewals that wait fail with it. */
  async #write(due: readonly LeaseCheckpoint[], renewals: readonly Renewal[]): Promise<boolean> {
    const { node, logger } = this.#member;
    const cleared = renewals.map(({ id }) => ({ id, remainingTtl: 0 }));
    try {
      // A successor may have renewed these leases, so it must not get the command.
      const call = { timeoutMs: undefined, leaderTerm: node.term };
      await this.#member.propose(commands.checkpointLeases, [...due, ...cleared], call);
      this.#unsure = false;
      for (const { resolve } of renewals) resolve();
      return true;
    } catch (error) {
      this.#unsure ||= !(error instanceof RpcError && error.outcome === 'not-applied');
      for (const { reject } of [...renewals, ...this.#renewals.splice(0)]) reject(error);
      logger.debug({ err: error }, 'could not store the remaining time of leases');
      return false;
    }
  }
}
