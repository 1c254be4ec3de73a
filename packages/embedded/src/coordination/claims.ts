/**
 * Claims of due times. A job has one key, with the latest time that was claimed, and a claim only ever raises it. Nothing
 * is released after the run, so a copy with a late clock cannot run the same time again. A claim is guarded like the
 * writes of its run, so that a copy whose writes would be refused leaves the time to another.
 */
import { randomUUID } from 'node:crypto';
import { compare, type Keyspace, op } from '@understudy/client';
import { REPEATABLE } from './context.js';

export class Claim {
  readonly #keys: Keyspace;
  readonly #key: string;
  /** In ISO form, whose order as text is that of time. */
  readonly #due: string;
  /** Has a random part, by which a second attempt knows that the first one was made. */
  readonly #value: string;

  constructor(keys: Keyspace, key: string, due: Date) {
    this.#keys = keys;
    this.#key = key;
    this.#due = due.toISOString();
    this.#value = `${this.#due} ${randomUUID()}`;
  }

  /**
   * Resolves with true if the time is this claim's. It may be called again after an error.
   * @throws ClientError
   */
  async make(): Promise<boolean> {
    const key = this.#key;
    let condition = compare.value(key, '<', this.#due);
    for (;;) {
      const txn = { compare: [condition], success: [op.put(key, this.#value)], failure: [op.get(key)] } as const;
      const result = await this.#keys.txn(txn, REPEATABLE);
      if (result.succeeded) return true;
      const found = result.responses[0].result.kvs[0]?.text();
      if (found !== undefined && found >= this.#due) return found === this.#value;
      condition = found === undefined ? compare.version(key, '=', 0) : compare.value(key, '=', found);
    }
  }
}
