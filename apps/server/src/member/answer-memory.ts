/**
 * The memory of one answer, as a part of the process's budget. An answer that can never fit is refused. One that does not
 * fit now gives back what it has, and waits: so no two answers wait for each other.
 */
import type { Allowance } from '@understudy/mvcc';
import type { Call, CallMemory } from '@understudy/rpc-server';
import type { MemoryBudget } from './memory-budget.js';

/** Ends an attempt to build an answer. */
const BUSY = new Error('the memory for answers is in use');

export class AnswerMemory implements Allowance {
  /** The most that this answer may take. */
  readonly maxBytes: number;
  /** What the answer needed when `take` refused; 0 if it has not. */
  wantedBytes = 0;
  readonly #limits: Pick<MemoryBudget, 'answerTooLarge'>;
  readonly #budget: CallMemory | undefined;
  /** #usedBytes <= #heldBytes <= maxBytes */
  #usedBytes = 0;
  #heldBytes = 0;

  constructor(limits: Pick<MemoryBudget, 'maxAnswerBytes' | 'answerTooLarge'>, { memory }: Pick<Call, 'memory'>) {
    this.#limits = limits;
    this.#budget = memory;
    this.maxBytes = memory?.maxBytes ?? limits.maxAnswerBytes;
  }

  take(bytes: number): boolean {
    const usedBytes = this.#usedBytes + bytes;
    if (usedBytes > this.#heldBytes) {
      if (usedBytes > this.maxBytes || this.#budget?.take(usedBytes - this.#heldBytes) === false) {
        this.wantedBytes = usedBytes;
        return false;
      }
      this.#heldBytes = usedBytes;
    }
    this.#usedBytes = usedBytes;
    return true;
  }

  /** Like `take`, within an attempt whose error goes to `prepareRetry`. Let what it throws pass. */
  demand(bytes: number): void {
    if (!this.take(bytes)) throw BUSY;
  }

  /** Throws like `demand` if a `take` was refused. */
  checkTaken(): void {
    if (this.wantedBytes > 0) throw BUSY;
  }

  /**
   * Begins the answer anew, with so much set aside for it. Returns a promise only if it must wait for that. Throws an
   * RpcError if the answer can never fit, or if the call ends first.
   */
  reserve(bytes: number): Promise<void> | undefined {
    this.#usedBytes = 0;
    this.wantedBytes = 0;
    this.trim();
    if (bytes > this.maxBytes) throw this.#limits.answerTooLarge(this.maxBytes);
    if (bytes > 0 && this.#budget?.take(bytes) === false) {
      return this.#budget.wait(bytes).then(() => {
        this.#heldBytes = bytes;
      });
    }
    this.#heldBytes = bytes;
    return undefined;
  }

  /** Sets aside twice the memory at which an attempt has ended. Throws `error` if it has ended for another reason. */
  prepareRetry(error: unknown): Promise<void> | undefined {
    if (error !== BUSY) throw error;
    return this.reserve(Math.max(this.wantedBytes, Math.min(2 * this.wantedBytes, this.maxBytes)));
  }

  /** Gives back what was set aside and not used. */
  trim(): void {
    if (this.#heldBytes > this.#usedBytes) this.#budget?.give(this.#heldBytes - this.#usedBytes);
    this.#heldBytes = this.#usedBytes;
  }
}

/** Runs a read until its answer has fitted. */
export async function withAnswerMemory<Answer>(
  limits: Pick<MemoryBudget, 'maxAnswerBytes' | 'answerTooLarge'>,
  call: Pick<Call, 'memory'>,
  attempt: (memory: AnswerMemory) => Promise<Answer>,
): Promise<Answer> {
  const memory = new AnswerMemory(limits, call);
  for (;;) {
    try {
      const answer = await attempt(memory);
      memory.trim();
      return answer;
    } catch (error) {
      await memory.prepareRetry(error);
    }
  }
}
