// What the entries of one client know together about a queue. To find the entry ahead of another, a server must walk the
// whole queue. But entries join only at the end, so what was learned once stays true, and a few single keys are enough.
import { op } from '../kv/txn.js';
import type { Keys } from './keys.js';
import { checkLeased } from './leased-key.js';

export interface Place {
  readonly key: string | Uint8Array;
  readonly createRevision: number;
}

/** The entries ahead of one, at `revision`. */
export interface Ahead {
  /** The nearest first; empty only if there is none. */
  readonly places: readonly Place[];
  /** `places` lacks only entries that were created before this revision. */
  readonly completeFrom: number;
  readonly revision: number;
}

/** Reads the entry at the head of a queue. */
export const FIRST = { sortBy: 'create', order: 'ascend', limit: 1 } as const;
/** With `keysOnly`, etcd 3.7 would leave out the leases. */
const NEAREST = { sortBy: 'create', order: 'descend', limit: 17 } as const;

const views = new WeakMap<Keys, Map<string, QueueView>>();

export class QueueView {
  private readonly keyspace: Keys;
  private readonly prefix: string;
  private users = 0;
  // the entry of this client that joined last
  private newest: Place | undefined = undefined;
  // no entry that was created before this revision is left
  private head = 0;

  private constructor(keyspace: Keys, prefix: string) {
    this.keyspace = keyspace;
    this.prefix = prefix;
  }

  /** Call `close` once for each call of this, at the latest when the cluster changes. */
  static open(keyspace: Keys, prefix: string): QueueView {
    const byPrefix = views.get(keyspace) ?? new Map<string, QueueView>();
    const view = byPrefix.get(prefix) ?? new QueueView(keyspace, prefix);
    views.set(keyspace, byPrefix.set(prefix, view));
    view.users += 1;
    return view;
  }

  close(): void {
    this.users -= 1;
    if (this.users === 0) views.get(this.keyspace)?.delete(this.prefix);
  }

  /** What is ahead of a new entry, if that is known without a read. */
  joined(own: Place, isFirst: boolean): Ahead | undefined {
    const { newest } = this;
    const revision = own.createRevision;
    this.newest = own;
    if (isFirst) return { places: [], completeFrom: 0, revision };
    if (newest?.createRevision !== revision - 1) return undefined;
    return { places: [newest], completeFrom: newest.createRevision, revision };
  }

  reachedHead(own: Place): void {
    this.head = Math.max(this.head, own.createRevision);
  }

  /** Undefined if the entry itself is gone. @throws ClientError */
  async lookAhead(own: Place, last: Ahead | undefined, signal: AbortSignal): Promise<Ahead | undefined> {
    const { places, ...rest } = await (last !== undefined && last.completeFrom <= this.head
      ? this.readKeys([own, ...last.places.filter(({ createRevision }) => createRevision >= this.head)], signal)
      : this.scan(own, signal));
    return places[0]?.createRevision === own.createRevision ? { places: places.slice(1), ...rest } : undefined;
  }

  private async readKeys(known: readonly Place[], signal: AbortSignal): Promise<Ahead> {
    const success = known.map(({ key }) => op.get(key, { keysOnly: true }));
    const { responses, header } = await this.keyspace.txn({ success }, { signal });
    const places = known.filter(({ createRevision }, index) => {
      const response = responses[index];
      return response?.type === 'range' && response.result.kvs[0]?.createRevision === createRevision;
    });
    return { places, completeFrom: 0, revision: header.revision };
  }

  private async scan(own: Place, signal: AbortSignal): Promise<Ahead> {
    const options = { ...NEAREST, maxCreateRevision: own.createRevision, signal };
    const { kvs, header } = await this.keyspace.getAll(this.prefix, options);
    checkLeased(this.prefix, kvs);
    // One transaction may have created several keys, of which the limit has cut some off.
    const completeFrom = (kvs[NEAREST.limit - 1]?.createRevision ?? -1) + 1;
    return { places: kvs, completeFrom, revision: header.revision };
  }
}
