/**
 * The part of readiness that holds a rollout. An orchestrator stops the next machine when this one is ready, so a
 * process is not ready until the leader has said that this is safe. From then on the gate stays open: clients go to
 * ready machines only, and the failure of one must not take the others away from them.
 */

import { type Dial, fetchAnswer } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId } from '@understudy/cluster/internal/tables';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import { ROLLOUT_PATH } from '../peers/peer-routes.js';

export interface RolloutGateDeps {
  /** Why this machine would not serve a client now; null if it would. Never rejects. */
  readonly whyNotServing: () => Promise<string | null>;
  readonly cluster: () => ClusterReport | null;
  /** 0 on a standby. */
  readonly memberId: () => number;
  /** Null unless it is a standby. */
  readonly registration: () => string | null;
  /** The other voters that this member has no connection to. */
  readonly unconnectedIds: () => readonly number[];
  readonly dial: () => Dial;
  readonly electionTimeoutMs: number;
}

const ANSWER_TIMEOUT_MS = 1000;

export class RolloutGate {
  readonly #deps: RolloutGateDeps;
  #isOpen = false;

  constructor(deps: RolloutGateDeps) {
    this.#deps = deps;
  }

  /** Why a rollout must wait; null if it may continue. Never rejects. */
  async whyClosed(): Promise<string | null> {
    if (this.#isOpen) return null;
    // Until this process serves, the leader may still count the one before it.
    const why = (await this.#deps.whyNotServing()) ?? (await this.#askLeader(this.#ownQuery));
    this.#isOpen ||= why === null;
    return why;
  }

  /** Asks as no member, for which the leader makes no exception. Null if a voter may stop now. Never rejects. */
  whyNoVoterMayStop(): Promise<string | null> {
    return this.#askLeader([`member=${formatId(0)}`]);
  }

  get #ownQuery(): string[] {
    const { memberId, unconnectedIds } = this.#deps;
    const query = [`member=${formatId(memberId())}`, ...unconnectedIds().map((id) => `unconnected=${formatId(id)}`)];
    const registration = this.#deps.registration();
    if (registration !== null) query.push(`standby=${registration}`);
    return query;
  }

  async #askLeader(query: readonly string[]): Promise<string | null> {
    const { cluster, dial } = this.#deps;
    const { members = [], leaderId } = cluster() ?? {};
    const timeoutMs = peerTimeoutMs(this.#deps, ANSWER_TIMEOUT_MS);
    for (const url of members.find(({ id }) => id === leaderId)?.peerUrls ?? []) {
      const question = `${url}${ROLLOUT_PATH}?${query.join('&')}`;
      const answer = await fetchAnswer(question, { timeoutMs, dial: dial() }).catch(() => null);
      const { waitsFor } = (answer?.json ?? {}) as { waitsFor?: unknown };
      if (waitsFor === null || typeof waitsFor === 'string') return waitsFor;
    }
    return 'no leader has said whether a voter may stop';
  }
}
