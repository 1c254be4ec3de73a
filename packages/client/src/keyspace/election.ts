// Elections: one of all who campaign under a name leads, until it resigns or its lease is lost. Anybody may observe the
// leader.
import { isAborted } from '@understudy/waiting';
import { known, type Names, text } from '../contracts/arguments.js';
import { type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';
import type { ClientError } from '../contracts/client-error.js';
import type { KeyValue } from '../kv/key-value.js';
import type { Keys } from './keys.js';
import { checkLeased } from './leased-key.js';
import { Ownership, type OwnershipDeps } from './ownership.js';
import { type OwnershipOptions, QueueEntry } from './queue-entry.js';
import { FIRST } from './queue-view.js';

export interface ObserveOptions {
  /** Ends the observation. */
  readonly signal?: AbortSignal | undefined;
}

const OBSERVE_OPTIONS: Names<ObserveOptions> = { signal: true };

/** Held by the leader of an election. It guards writes as a lock does, and has a `fencingToken` for other systems. */
export class Leadership extends Ownership {
  /**
   * Calls `work`, and resigns when that has settled. It is like `Lock.run`, but what `work` has started stays guarded after
   * the resignation, so its writes are refused from then on.
   */
  run<T>(work: (leadership: Leadership) => T): Promise<Awaited<T>> {
    return this.runGuarded(work, false);
  }

  /** Changes the value that observers see. @throws ClientError NOT_FOUND if this client no longer leads */
  async proclaim(value: string): Promise<void> {
    await this.entry.write(value);
  }

  /** Resigns; the next in the queue leads. */
  resign(): Promise<void> {
    return this.entry.leave();
  }
}

/** Elections by name; see `Client.election`. */
export class Elections {
  private readonly keyspace: Keys;
  private readonly ownershipOf: (entry: QueueEntry) => OwnershipDeps;

  /** Not for applications: a `Client` creates the instances. */
  constructor(keyspace: Keys, ownershipOf: (entry: QueueEntry) => OwnershipDeps) {
    this.keyspace = keyspace;
    this.ownershipOf = ownershipOf;
  }

  /** Joins the election with `value`, and resolves when this client is the leader. */
  async campaign(name: string, value: string, options: OwnershipOptions = {}): Promise<Leadership> {
    return new Leadership(this.ownershipOf(await QueueEntry.take(this.keyspace, name, options, { value })));
  }

  /**
   * The leader's key and value; undefined if there is no leader.
   * @throws ClientError FAILED_PRECONDITION if the oldest key under `name/` has no lease
   */
  async leader(name: string, options: CallOptions = NO_OPTIONS): Promise<KeyValue | undefined> {
    const { kvs } = await this.keyspace.getAll(`${name}/`, { ...options, ...FIRST });
    checkLeased(`${name}/`, kvs);
    return kvs[0];
  }

  /**
   * Yields the present leader, and then every new leader and proclamation; changes that were compacted meanwhile are
   * left out.
   * @throws ClientError like `leader`
   */
  async *observe(name: string, options: ObserveOptions = {}): AsyncGenerator<KeyValue, void, undefined> {
    const { signal } = known(options, OBSERVE_OPTIONS);
    const prefix = `${text('name', name)}/`;
    let shown: KeyValue | undefined;
    // the revision at which the last leader left, so the next one took over; 0: read the present leader
    let revision = 0;
    while (!isAborted(signal)) {
      try {
        const { kvs, header } = await this.keyspace.getAll(prefix, { ...FIRST, revision, signal });
        checkLeased(prefix, kvs);
        const [leader] = kvs;
        if (leader !== undefined && !isSame(leader, shown)) {
          shown = leader;
          yield leader;
        }
        const startRevision = (revision === 0 ? header.revision : revision) + 1;
        for await (const { type, kv } of this.keyspace.watch(leader?.key ?? { prefix }, { startRevision, signal })) {
          revision = kv.modRevision;
          if (type === 'delete' || leader === undefined) break;
          checkLeased(prefix, [kv]);
          shown = kv;
          yield kv;
        }
      } catch (error) {
        const { code, clusterChange } = error as ClientError;
        if (isAborted(signal)) return;
        if (code !== 'OUT_OF_RANGE') throw error;
        if (clusterChange !== undefined) shown = undefined;
        revision = 0;
      }
    }
  }
}

function isSame(kv: KeyValue, other: KeyValue | undefined): boolean {
  return kv.createRevision === other?.createRevision && kv.modRevision === other.modRevision;
}
