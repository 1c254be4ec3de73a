// One version of one key, as callers get it: the bytes, and ways to read them.
import type { KeyValue as WireKeyValue } from '@understudy/protocol';
import { decodeText } from '../runtime/bytes.js';

export interface KeyValueJson {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: string;
}

/**
 * One version of a key. `key` and `value` share memory with the whole response: do not modify them, and copy them with
 * `new Uint8Array(bytes)` to keep them for long.
 */
export class KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The revision of the put that created the key after its last delete. */
  readonly createRevision: number;
  /** The revision of the last change. Use `createRevision` as a fencing token. */
  readonly modRevision: number;
  /** Number of puts since the creation: 1 for the first, 0 for a delete. */
  readonly version: number;
  /** The id of the key's lease; 0n for none. */
  readonly lease: bigint;

  constructor(wire: WireKeyValue) {
    this.key = wire.key;
    this.value = wire.value;
    this.createRevision = wire.createRevision;
    this.modRevision = wire.modRevision;
    this.version = wire.version;
    this.lease = wire.lease;
  }

  /** The value as UTF-8; bytes that are not UTF-8 read as U+FFFD. */
  text(): string {
    return decodeText(this.value);
  }

  /** The key as UTF-8. */
  keyText(): string {
    return decodeText(this.key);
  }

  /** For `JSON.stringify`: key and value as text, and the lease, a `bigint`, as a string of digits. */
  toJSON(): KeyValueJson {
    const { createRevision, modRevision, version, lease } = this;
    return { key: this.keyText(), value: this.text(), createRevision, modRevision, version, lease: String(lease) };
  }

  /**
   * The value parsed as JSON; its type is not checked.
   * @throws SyntaxError
   */
  json<T = unknown>(): T {
    return JSON.parse(this.text()) as T;
  }
}

export function wrapKeyValue(wire: WireKeyValue | undefined): KeyValue | undefined {
  return wire === undefined ? undefined : new KeyValue(wire);
}
