/**
 * A version that a range found. The index contains revision and version number of every current key, so that only values
 * and older versions need a read.
 */
import type { KeyValue } from '../contracts/key-value.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { createRevisionOf, keyValueOf, valueBytesOf, valueLengthOf, versionOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

const NO_BYTES = new Uint8Array(0);

export class Candidate {
  private name: string | null = null;

  constructor(
    readonly entry: KeyEntry,
    readonly position: number,
  ) {}

  get key(): string {
    this.name ??= this.entry.key;
    return this.name;
  }

  get modRevision(): number {
    return this.entry.mainAt(this.position);
  }

  createRevision(state: KvState): number {
    if (this.entry.isNewest(this.position)) return this.entry.createRevision;
    return createRevisionOf(state.reader.peek(this.entry, this.position));
  }

  version(state: KvState): number {
    if (this.entry.isNewest(this.position)) return this.entry.version;
    return versionOf(state.reader.peek(this.entry, this.position));
  }

  /** Known without a read. */
  get valueLength(): number {
    return valueLengthOf(this.entry.sizeAt(this.position), this.entry.keyLength);
  }

  value(state: KvState): Uint8Array {
    return valueBytesOf(state.reader.copy(this.entry, this.position));
  }

  /** Without its value. Valid until the next read. */
  outline(state: KvState): KeyValue {
    const { entry, position } = this;
    return entry.isNewest(position) ? keyOnly(entry) : keyValueOf(state.reader.peek(entry, position), true);
  }

  /** Like `keyValue`, without a copy. Valid until the next read. */
  peek(state: KvState, keysOnly: boolean): KeyValue {
    return keysOnly ? this.outline(state) : keyValueOf(state.reader.peek(this.entry, this.position), false);
  }

  keyValue(state: KvState, keysOnly: boolean): KeyValue {
    const { entry, position } = this;
    if (keysOnly && entry.isNewest(position)) return keyOnly(entry);
    return keyValueOf(state.reader.copy(entry, position), keysOnly);
  }
}

/** The current version of a live key, without its value. */
function keyOnly(entry: KeyEntry): KeyValue {
  const key = Buffer.allocUnsafe(entry.keyLength);
  entry.copyKey(key, 0);
  return {
    key,
    createRevision: entry.createRevision,
    modRevision: entry.main,
    version: entry.version,
    value: NO_BYTES,
    lease: entry.lease === null ? 0n : entry.lease.id,
  };
}
