/** A client that begins gets, lists and watches without waiting for them, and later verifies all that it has received. */
import { ALL_KEYS, type Api } from '../../ways/api.js';
import { eventsOf, succeeded } from './answers.js';
import type { History } from './history.js';
import { KEYS } from './value-cluster.js';

export class ValueReader {
  readonly #checks: (() => Promise<void>)[] = [];

  constructor(
    private readonly name: string,
    private readonly api: Api,
    private readonly history: History,
  ) {}

  get(key: string): void {
    const answer = this.api.call('kv/range', { key });
    this.#checks.push(async () =>
      this.history.expectRange(`a get of ${this.name}`, await succeeded(this.name, answer), [key]),
    );
  }

  /** Lists the first `limit` keys. */
  list(limit = KEYS.length, revision?: number): void {
    const answer = this.api.call('kv/range', { ...ALL_KEYS, limit, revision: revision ?? 0 });
    const keys = KEYS.slice(0, limit);
    this.#checks.push(async () =>
      this.history.expectRange(`a list of ${this.name}`, await succeeded(this.name, answer), keys, revision),
    );
  }

  /** Watches all writes after `revision`. Resolves when the watch exists. */
  async watch(revision: number): Promise<void> {
    const what = `a watch of ${this.name}`;
    const call = this.api.open('watch', {
      create_request: { ...ALL_KEYS, start_revision: revision + 1, prev_kv: true },
    });
    await succeeded(what, call.next());
    this.#checks.push(async () => {
      while (eventsOf(call.answers).length < this.history.countAfter(revision)) {
        await succeeded(what, call.next());
      }
      this.history.expectEvents(what, eventsOf(call.answers), revision);
    });
  }

  /** Waits for all answers, verifies them, and disconnects. No write may be in flight. */
  async verify(): Promise<void> {
    for (const check of this.#checks) await check();
    this.api.disconnect();
  }
}
