/** Makes the watch event of a stored change, with or without the previous version. Each form is made at most once. */
import { type Event, EventType, type KeyValue } from '../contracts/key-value.js';
import { createRevisionOf, isTombstone, keyValueOf, mainOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

export class Change {
  readonly deletion: boolean;
  private plain: Event | null = null;
  private withPrevKv: Event | null = null;

  constructor(
    private readonly state: KvState,
    private readonly key: string,
    /** The event contains views of these bytes: they must never be overwritten. */
    private readonly record: Uint8Array,
  ) {
    this.deletion = isTombstone(record);
  }

  /** Whether the key may have had a version before this change that is compacted. */
  get lacksPrevKv(): boolean {
    return !this.creates && mainOf(this.record) <= this.state.compacted;
  }

  /** A put that creates the key has no previous version, even if the same revision deleted the key first: as in etcd. */
  private get creates(): boolean {
    return !this.deletion && createRevisionOf(this.record) === mainOf(this.record);
  }

  event(withPrevKv: boolean): Event {
    if (withPrevKv) {
      this.withPrevKv ??= this.make(this.before());
      return this.withPrevKv;
    }
    this.plain ??= this.make(undefined);
    return this.plain;
  }

  private make(prevKv: KeyValue | undefined): Event {
    const type = this.deletion ? EventType.delete : EventType.put;
    return { type, kv: keyValueOf(this.record, false), prevKv };
  }

  /** The key's version before the revision of the change, if it is not compacted. */
  private before(): KeyValue | undefined {
    if (this.creates || this.lacksPrevKv) return undefined;
    const entry = this.state.index.get(this.key);
    if (entry === undefined) return undefined;
    const position = entry.positionAt(mainOf(this.record) - 1);
    if (position < 0 || !entry.liveAt(position)) return undefined;
    return keyValueOf(this.state.reader.copy(entry, position), false);
  }
}
