/**
 * A leader that was paused or cut off believes that it still leads, while its successor already decides otherwise. So
 * it answers nothing from its own memory until a quorum has confirmed it, after the request arrived. Dissertation,
 * section 6.4.
 */
import { etcdErrors, RpcError } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import type { Member } from './member.js';

const NO_CALL: Call = { raw: null, timeoutMs: undefined };

export class Leadership {
  readonly #member: Member;
  /** The round that has not begun: only that may be joined. */
  #next: Promise<void> | null = null;
  /** The end of the newest round; never rejects. */
  #last: Promise<void> = Promise.resolve();

  constructor(member: Member) {
    this.#member = member;
  }

  /**
   * After it, no other member had been elected at the time of the call, and the state has everything that was
   * acknowledged before. Any number of callers share one round. Throws RpcError.
   */
  async confirm(): Promise<void> {
    const { node } = this.#member;
    const { term } = node;
    await (this.#next ?? this.#queueRound());
    // A follower passes the barrier too: its leader answers.
    if (!node.isLeader || node.term !== term) throw RpcError.from(etcdErrors.notLeader);
  }

  /** The handler, which runs after a confirmation. */
  before<I, O>(handler: (request: I, call: Call) => Promise<O>): (request: I, call: Call) => Promise<O> {
    return async (request, call) => {
      await this.confirm();
      return handler(request, call);
    };
  }

  #queueRound(): Promise<void> {
    const round = this.#last.then(() => {
      this.#next = null;
      return this.#member.readBarrier(NO_CALL);
    });
    this.#next = round;
    this.#last = round.catch(() => undefined);
    return round;
  }
}
