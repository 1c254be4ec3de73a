/**
 * Keeps tokens above those of other clusters. A cluster that has yielded may have had a later epoch than the one that
 * stays, and a database that has seen its tokens would refuse all further writes. So a copy that changes its cluster
 * publishes its highest token there as the floor: the epoch rises above it, and holds with lower tokens are aborted.
 * The copy that had the highest token may be gone, so a copy that comes from a later epoch publishes the clock.
 */
import { sleep } from '@understudy/waiting';
import { type Context, RETRY_MS, UNGUARDED } from './context.js';
import { clockToken, currentEpoch, type Epoch } from './epoch.js';
import { WatchedValue } from './shared-value.js';

export class Tokens {
  readonly #context: Context;
  readonly #floor: WatchedValue<number>;
  /** The highest token that this process got from each cluster, by cluster id. */
  readonly #highest = new Map<number, number>();
  /** The highest token from a cluster that this process has left; 0 once it is published. */
  #unpublished = 0;
  #lastEpoch: Epoch | undefined;
  #epochRead: Promise<Epoch> | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#floor = new WatchedValue({ ...context, keys: context.keys.namespace('tokens/') }, 'token-floor', '0');
  }

  /**
   * Callers share one read, and none ends it: after an election it may take longer than each of them waits.
   * @throws ClientError or ClusterError
   */
  epoch(): Promise<Epoch> {
    this.#epochRead ??= this.#readEpoch().finally(() => {
      this.#epochRead = undefined;
    });
    return this.#epochRead;
  }

  /** Raises the floor and the epoch as soon as the cluster works, even if this process takes no more locks. */
  async settle(): Promise<void> {
    const { leaving } = this.#context;
    // A read that began earlier may be answered by the former cluster.
    await this.#epochRead?.catch(() => undefined);
    while (!leaving.aborted && !(await this.epoch().catch(() => undefined))) await sleep(RETRY_MS, leaving);
  }

  /** Undefined if the token would not be above the floor. The next epoch that is read is high enough. */
  issue({ base, clusterId }: Epoch, revision: number): number | undefined {
    const token = base + revision;
    if (token <= this.#floor.current) return undefined;
    this.#highest.set(clusterId, Math.max(token, this.#highest.get(clusterId) ?? 0));
    return token;
  }

  /** Calls back if the floor reaches the token. Returns a function that ends this. */
  onSuperseded(token: number, listener: () => void): () => void {
    const check = (): void => {
      if (token <= this.#floor.current) listener();
    };
    check();
    return this.#floor.onChange(check);
  }

  /** For a process that got no token from the cluster that its member has left. An earlier process may have. */
  leaveRival(): void {
    if (this.#highest.size === 0) this.#unpublished = Math.max(this.#unpublished, clockToken());
  }

  /** Clones of one directory have the same cluster id, so an epoch does not show a change between them. */
  leaveClone(): void {
    this.#retire(() => true);
    this.#floor.readAgain();
  }

  async #readEpoch(): Promise<Epoch> {
    // Only a floor that this cluster stores may raise its epoch: other copies keep using the old one until they see it.
    for (;;) {
      const floor = await this.#floor.read();
      const epoch = await currentEpoch(this.#context, floor, this.#context.leaving);
      // It fails only when this copy leaves.
      this.#floor.open().catch(() => undefined);
      const hasGoneBack = epoch.base < (this.#lastEpoch?.base ?? 0);
      this.#retire((clusterId) => hasGoneBack || clusterId !== epoch.clusterId);
      if (hasGoneBack) this.#unpublished = Math.max(this.#unpublished, clockToken());
      this.#lastEpoch = epoch;
      const highest = this.#unpublished;
      if (highest === 0) return epoch;
      await this.#floor.update((floor) => Math.max(floor, highest), UNGUARDED);
      if (this.#unpublished === highest) this.#unpublished = 0;
    }
  }

  #retire(isFormer: (clusterId: number) => boolean): void {
    for (const [clusterId, token] of this.#highest) {
      if (!isFormer(clusterId)) continue;
      this.#unpublished = Math.max(this.#unpublished, token);
      this.#highest.delete(clusterId);
    }
  }
}
