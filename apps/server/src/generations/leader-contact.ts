/**
 * Whether a machine follows a live leader. A member that cannot campaign never forgets a leader that has died or stepped
 * down, so it has to confirm the leader by reads.
 */
import { hasLeft } from '@understudy/cluster/internal/tables';
import type { OpenMember } from '../member/open/open-member.js';
import type { ClusterMode } from '../modes/attachment.js';

const CONFIRMED_MS = 1500;

export class LeaderContact {
  #confirmedAtMs = Number.NEGATIVE_INFINITY;
  #isReading = false;

  has(mode: ClusterMode): boolean {
    if (mode.kind === 'standby') return mode.loop.registered;
    const { id, node, state } = mode.member;
    if (node.leader === 0 || state.applied.term !== node.term || hasLeft(id, state)) return false;
    return canCampaign(mode.member) || performance.now() - this.#confirmedAtMs < CONFIRMED_MS;
  }

  /** To be called several times within `CONFIRMED_MS`. */
  async refresh(mode: ClusterMode): Promise<void> {
    if (mode.kind === 'standby' || canCampaign(mode.member) || this.#isReading) return;
    // No leader answers a removed member, and its shutdown would wait for the read.
    if (hasLeft(mode.member.id, mode.member.state)) return;
    this.#isReading = true;
    try {
      await mode.member.node.readBarrier({ timeoutMs: CONFIRMED_MS });
      this.#confirmedAtMs = performance.now();
    } catch {
      // The last confirmation expires.
    }
    this.#isReading = false;
  }
}

function canCampaign({ id, log, state }: OpenMember): boolean {
  return log.recovering === null && state.confState.voters.includes(id);
}
