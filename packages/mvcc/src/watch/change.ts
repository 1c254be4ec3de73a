/** Makes the watch event of a stored change, with or without the previous version. Each form is made at most once. */
import { type Event, EventType, type KeyValue } from '../contracts/key-value.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { createRevisionOf, isTombstone, keyValueOf, mainOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

export class Change {
  readonly deletion: boolean;
  /** The size of the record, and of the previous value if that was read. */
  bytes: number;
  private plain: Event | null = null;
  private withPrevKv: Event | null = null;

  constructor(
    private readonly state: KvState,
    private readonly key: string,
    /** The event contains views of these bytes: they must never be overwritten. */
    private readonly record: Uint8Array,
  ) {
    this.deletion = isTombstone(record);
    this.bytes = record.length;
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
    const previous = entry && previousVersion(this.state, entry, mainOf(this.record));
    if (previous !== undefined) this.bytes += previous.key.length + previous.value.length;
    return previous;
  }
}

/** The version of a key before `revision`, if the key existed then. */
export function previousVersion(state: KvState, entry: KeyEntry, revision: number): KeyValue | undefined {
  const position = entry.positionAt(revision - 1);
  return position >= 0 && entry.liveAt(position) ? keyValueOf(state.reader.copy(entry, position), false) : undefined;
}
