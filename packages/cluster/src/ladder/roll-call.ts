/**
 * Finds out which members are alive now. The leader's view counts an answer for an election timeout, so it still counts
 * a member that has just died. Whoever is about to take away a vote or to stop a machine must know better. A roll call
 * counts only answers to a heartbeat that was sent after it began, so a delayed answer proves nothing.
 */

import { setTimeout } from 'node:timers/promises';
import { type ClusterView, quorumSize } from '@understudy/membership';
import type { PeerProgress } from '@understudy/raft-node';
import type { LocalMember } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';

const POLLS_PER_HEARTBEAT = 10;
/** The age of an answer is counted in ticks, so the view may count a dead member for this many more of them. */
const EXTRA_TICKS = 2;

type Caller = Pick<LocalMember, 'id' | 'node' | 'config' | 'state'>;

export class RollCall {
  readonly #member: Caller;
  readonly #term: number;
  readonly #round: number;
  #peers = new Map<number, PeerProgress>();

  /** Asks all members. `member` is the leader. */
  constructor(member: Caller) {
    this.#member = member;
    this.#term = member.node.term;
    this.#round = member.node.rollCall();
  }

  /** False once the leadership that asked has ended. The answers mean nothing then. */
  get isValid(): boolean {
    const { node } = this.#member;
    return node.isLeader && node.term === this.#term;
  }

  /**
   * Collects answers until they are enough, for about an election timeout at most. It counts its polls instead of the
   * time, since a process that was paused has not read its answers yet.
   */
  async until(isEnough: () => boolean): Promise<void> {
    const { node, config } = this.#member;
    const pollMs = Math.ceil(config.heartbeatIntervalMs / POLLS_PER_HEARTBEAT);
    const limitMs = config.electionTimeoutMs + EXTRA_TICKS * config.heartbeatIntervalMs;
    for (let waitedMs = 0; ; waitedMs += pollMs) {
      this.#peers = new Map(node.status().peers.map((peer) => [peer.id, peer]));
      if (!this.isValid || isEnough() || waitedMs >= limitMs) return;
      await setTimeout(pollMs);
    }
  }

  hasAnswered(id: number): boolean {
    return id === this.#member.id || (this.#peers.get(id)?.answeredRound ?? 0) >= this.#round;
  }

  /** The member has not answered, but the leader's view still counts it. */
  isAwaited(id: number): boolean {
    const answeredMs = this.#peers.get(id)?.answeredMs ?? Number.POSITIVE_INFINITY;
    return !this.hasAnswered(id) && answeredMs <= this.#member.config.electionTimeoutMs;
  }

  /** Null if a quorum of these voters has answered. */
  whyNoQuorum(voters: readonly number[]): string | null {
    const absent = voters.filter((id) => !this.hasAnswered(id));
    const [present, quorum] = [voters.length - absent.length, quorumSize(voters.length)];
    if (present >= quorum) return null;
    const names = absent.map((id) => nameById(this.#member.state, id)).join(', ');
    return `no answer from ${names}: ${present} of the ${voters.length} voters after this change answer; the quorum is ${quorum}`;
  }

  /**
   * The view in which members that have not answered are unreachable. The member `exceptId` stays as it is: the checks
   * are more lenient about removing a member that is down, and a late answer must not earn that.
   */
  applyTo(view: ClusterView, exceptId = 0): ClusterView {
    const members = view.members.map((one) =>
      one.id === exceptId || this.hasAnswered(one.id) ? one : { ...one, answers: false },
    );
    return { ...view, members };
  }
}
