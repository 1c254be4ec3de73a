/**
 * A leader that was paused or cut off believes that it still leads, while its successor already decides otherwise. So
 * it answers nothing from its own memory until a quorum has confirmed it, after the request arrived. Dissertation,
 * section 6.4.
 */

import { RaftNodeError } from '@understudy/raft-node';
import type { LocalMember, TimeLimit } from './local-member.js';

interface Leader extends Pick<LocalMember, 'node' | 'convertError'> {
  readBarrier(limit: TimeLimit): Promise<unknown>;
}

export class Leadership {
  readonly #member: Leader;
  /** The round that has not begun: only that may be joined. */
  #next: Promise<unknown> | null = null;
  /** The end of the newest round; never rejects. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(member: Leader) {
    this.#member = member;
  }

  /**
   * After it, no other member had been elected at the time of the call, and the state has everything that was
   * acknowledged before. Any number of callers without a `limit` of their own share one round.
   */
  async confirm(limit?: TimeLimit): Promise<void> {
    const { node } = this.#member;
    const { term } = node;
    await (limit ? this.#member.readBarrier(limit) : (this.#next ?? this.#queueRound()));
    // A follower passes the barrier too: its leader answers.
    if (!node.isLeader || node.term !== term)
      throw this.#member.convertError(new RaftNodeError('not-leader', 'the leader is changing'));
  }

  /** The handler, which runs after a confirmation. */
  before<I, Call, O>(handler: (request: I, call: Call) => Promise<O>): (request: I, call: Call) => Promise<O> {
    return async (request, call) => {
      await this.confirm();
      return handler(request, call);
    };
  }

  #queueRound(): Promise<unknown> {
    const round = this.#last.then(() => {
      this.#next = null;
      return this.#member.readBarrier({ timeoutMs: undefined });
    });
    this.#next = round;
    this.#last = round.catch(() => undefined);
    return round;
  }
}
