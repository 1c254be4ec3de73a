// Follows the puts in a range, and knows up to which revision it has them all. It leaves out deletes: a revision arrives
// as a whole, and one delete may have any number of keys.
import type { Client, KeyRange, KeyValue, Watcher } from '@understudy/client';
import { atMost } from '@understudy/waiting';

const POLL_MS = 10;
/** A watch waits for a lost cluster forever, so a read checks at this interval that it is still there. */
const PROBE_MS = 1000;

/** A linearizable read. It also fails if the user may not read the keys. */
export async function currentRevision(client: Client, keys: KeyRange): Promise<number> {
  return (await client.range(keys, { countOnly: true })).header.revision;
}

export class PutWatch {
  /** `onPut` has had every put up to this revision. Never decreases. */
  reached: number;
  readonly #client: Client;
  readonly #keys: KeyRange;
  readonly #watcher: Watcher;
  #failure: { readonly error: unknown } | undefined;
  #wake = (): void => undefined;

  /** It begins after `revision`, and ends when the client is closed. */
  constructor(client: Client, keys: KeyRange, revision: number, onPut: (kv: KeyValue) => void) {
    this.reached = revision;
    this.#client = client;
    this.#keys = keys;
    this.#watcher = client.watch(keys, { startRevision: revision + 1, ignore: 'deletes' });
    this.#follow(onPut).catch((error: unknown) => {
      this.#failure = { error };
    });
  }

  /** Waits for all puts that were acknowledged before the call. Throws as `reach` does. */
  async catchUp(): Promise<void> {
    await this.reach(await currentRevision(this.#client, this.#keys));
  }

  /** @throws ClientError, with `compactRevision` if the puts after `reached` are compacted */
  async reach(revision: number): Promise<void> {
    let probedAtMs = performance.now();
    while (this.reached < revision) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const { promise, resolve } = Promise.withResolvers<void>();
      const before = this.reached;
      this.#wake = resolve;
      await atMost(POLL_MS, promise);
      if (this.reached > before) continue;
      // After a timer, `#follow` has handled all that the watcher has returned.
      if (this.#failure === undefined) this.reached = Math.max(this.reached, this.#watcher.nextRevision - 1);
      this.#watcher.requestProgress();
      if (performance.now() - probedAtMs < PROBE_MS) continue;
      await currentRevision(this.#client, this.#keys);
      probedAtMs = performance.now();
    }
  }

  close(): Promise<void> {
    return this.#watcher.close();
  }

  async #follow(onPut: (kv: KeyValue) => void): Promise<never> {
    for await (const { events } of this.#watcher.updates()) {
      for (const { kv } of events) onPut(kv);
      this.reached = events.at(-1)?.kv.modRevision ?? this.reached;
      this.#wake();
    }
    throw new Error('the watch was closed');
  }
}
