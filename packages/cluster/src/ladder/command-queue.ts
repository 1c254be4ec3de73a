/**
 * Runs the commands that change the voters or the policy, one at a time. Each begins on a state that has the leader's
 * whole log and no pending size, and the automation proposes nothing meanwhile. So no command and no plan acts on half of
 * another command, even if that one has timed out or lost its leader.
 */

import { setTimeout } from 'node:timers/promises';
import { RaftNodeError } from '@understudy/raft-node';
import { withTimeout } from '@understudy/waiting';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import type { SetPolicy } from '../records/ladder-requests.js';
import type { LadderExecutor } from './executor.js';
import { hasPendingSize, type PendingSize, resolvePendingSize, storePendingSize } from './pending-size.js';

/** How long a command without a time limit waits for earlier ones. */
const DEFAULT_WAIT_MS = 10_000;
const POLL_MS = 5;

type Executor = Pick<LadderExecutor, 'suspendDuring' | 'decisions'>;

export class CommandQueue {
  readonly #member: LocalMember;
  readonly #executor: Executor;
  /** Resolves when all commands so far have ended. */
  #tail: Promise<void> = Promise.resolve();
  /** The commands that wait or run. */
  #length = 0;

  constructor(member: LocalMember, executor: Executor) {
    const { node, state, logger } = member;
    this.#member = member;
    this.#executor = executor;
    node.on('tick', () => {
      if (!node.isLeader || this.#length > 0 || !hasPendingSize(state.ladder)) return;
      this.run({ timeoutMs: undefined }, async () => undefined).catch((err: unknown) =>
        logger.debug({ err }, 'could not finish the change of activeSize yet'),
      );
    });
  }

  /** Rejects without calling `command` if the time is up first, or if this member no longer leads. */
  async run<T>({ timeoutMs = DEFAULT_WAIT_MS }: TimeLimit, command: () => Promise<T>): Promise<T> {
    const { term } = this.#member.node;
    const untilMs = performance.now() + timeoutMs;
    const [earlier, ended] = [this.#tail, Promise.withResolvers<void>()];
    this.#tail = earlier.then(() => ended.promise);
    this.#length += 1;
    try {
      return await this.#executor.suspendDuring(async () => {
        if (await withTimeout(earlier, timeoutMs, () => 'late')) throw this.#busy();
        await this.#applyLog(term, untilMs);
        await this.#resolveSize(term);
        return command();
      });
    } finally {
      this.#length -= 1;
      ended.resolve();
    }
  }

  /** For a command within `run`. The size changes if and only if `change` takes effect. */
  async withSize(pending: PendingSize, change: () => Promise<void>): Promise<void> {
    const { node, state, logger } = this.#member;
    const { term } = node;
    await this.#setPolicy(storePendingSize(state.ladder, pending), term);
    await change();
    await this.#resolveSize(term).catch((err: unknown) =>
      logger.debug({ err }, 'could not finish the change of activeSize yet'),
    );
  }

  async #applyLog(term: number, untilMs: number): Promise<void> {
    const { node } = this.#member;
    this.#requireLeader(term);
    // Proposals of this turn reach the log before the barrier ends.
    await node.readBarrier().catch((error: unknown) => Promise.reject(this.#member.convertError(error)));
    for (const { lastIndex } = node.status(); ; await setTimeout(POLL_MS)) {
      this.#requireLeader(term);
      if (performance.now() >= untilMs) throw this.#busy();
      if (node.appliedIndex >= lastIndex) return;
    }
  }

  async #resolveSize(term: number): Promise<void> {
    const request = resolvePendingSize(this.#member.state);
    if (request === undefined) return;
    await this.#setPolicy(request, term);
    if (!('activeSize' in request.set)) return;
    const text = `set activeSize to ${request.set['activeSize']}: it follows an operator's command`;
    const result = { outcome: 'done', detail: '', configIndex: 0 } as const;
    this.#executor.decisions.add({ timeMs: Date.now(), term, type: 'fix-active-size', text, ...result });
  }

  async #setPolicy(request: SetPolicy, term: number): Promise<void> {
    const outcome = await this.#member.changeTable('setPolicy', request);
    this.#requireLeader(term);
    if (!outcome.ok) throw this.#busy();
  }

  #requireLeader(term: number): void {
    const { node } = this.#member;
    if (node.isLeader && node.term === term) return;
    throw this.#member.convertError(new RaftNodeError('not-leader', 'this member no longer leads'));
  }

  #busy(): Error {
    return this.#member.convertError(new RaftNodeError('conf-change-pending', 'an earlier change is not finished yet'));
  }
}
