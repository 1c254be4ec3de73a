/**
 * After a start, the state in memory is older than the log. The entries of the log are applied first, and some of them
 * only when a leader reports that they are committed. Until then, a read from the local state could miss writes that
 * this member itself has acknowledged, so it waits. Without a quorum it waits until `timeoutMs` after the start, and is
 * then answered from the entries that are known to be committed.
 */
import { type EventEmitter, once } from 'node:events';
import type { RaftNode, RaftNodeEvents } from '@understudy/raft-node';

/** While there is no leader, the request is retried after this time, or as soon as one is elected. */
const RECHECK_MS = 100;

type Node = Pick<RaftNode, 'appliedIndex' | 'status' | 'readBarrier'> & EventEmitter<RaftNodeEvents>;

export class LogReplay {
  readonly #node: Node;
  readonly #untilMs: number;
  /** The last index of the log when the process started, including lost entries. */
  readonly #heldIndex: number;
  #over = false;
  #waiting: Promise<void> | null = null;

  /** To be made when the node has started. */
  constructor(node: Node, timeoutMs: number) {
    this.#node = node;
    this.#untilMs = performance.now() + timeoutMs;
    const { lastIndex, recovering } = node.status();
    this.#heldIndex = Math.max(lastIndex, recovering?.highWaterIndex ?? 0);
  }

  /** The local state may be read. A member without a log must first receive something from a leader. */
  get over(): boolean {
    this.#over ||= this.#heldIndex > 0 && this.#node.appliedIndex >= this.#heldIndex;
    return this.#over;
  }

  /** Resolves when it is over, or has taken too long; never rejects. */
  async wait(): Promise<void> {
    if (this.over) return;
    this.#waiting ??= this.#run();
    await this.#waiting;
  }

  async #run(): Promise<void> {
    for (;;) {
      const timeoutMs = Math.ceil(this.#untilMs - performance.now());
      if (timeoutMs <= 0 || this.over) break;
      // The end of the log may never have been committed, and be replaced: a leader's answer is as good.
      const isCurrent = await this.#node.readBarrier({ timeoutMs }).then(
        () => true,
        () => false,
      );
      if (isCurrent) break;
      const signal = AbortSignal.timeout(RECHECK_MS);
      await once(this.#node, 'leader-change', { signal }).catch(() => undefined);
    }
    this.#over = true;
  }
}
