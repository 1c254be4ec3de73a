// Keys and ranges of keys, in the form of callers and in that of the protocol. The protocol has `[key, rangeEnd)`: an
// empty end means the one key, an end of one zero byte means every key from `key`.
import { known, type Names, wrong } from '../contracts/arguments.js';
import { encodeText } from '../runtime/bytes.js';

/** Text is sent as UTF-8. Bytes are copied before the call returns, so the caller may reuse them. */
export type Bytes = string | Uint8Array;

/** One key, all keys with a prefix, `[from, to)`, or all keys from one on. */
export type KeyRange =
  | { readonly key: Bytes }
  | { readonly prefix: Bytes }
  | { readonly from: Bytes; readonly to: Bytes }
  | { readonly from: Bytes };

export interface WireRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

const NONE: Uint8Array = new Uint8Array(0);
const ZERO: Uint8Array = Uint8Array.of(0);

export function toBytes(value: Bytes, name = 'key'): Uint8Array {
  if (typeof value === 'string') return encodeText(value);
  if (isBytes(value)) return value;
  throw wrong(name, value, 'text or bytes');
}

/** For bytes that are needed after the call has returned, since the caller may reuse its buffers. */
export function copyBytes(value: Bytes, name: string): Uint8Array {
  return new Uint8Array(toBytes(value, name));
}

// Also accepts arrays of another realm, for which `instanceof` is false, as in some test runners.
function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]';
}

/**
 * The smallest key that is greater than every key with this prefix. If the prefix has only 0xff bytes, there is none,
 * and the result is the end of all keys.
 */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] as number;
    if (byte === 0xff) continue;
    const end = Uint8Array.from(prefix.subarray(0, i + 1));
    end[i] = byte + 1;
    return end;
  }
  return ZERO;
}

const FIELDS: Names<{ key: Bytes; prefix: Bytes; from: Bytes; to: Bytes }> = {
  key: true,
  prefix: true,
  from: true,
  to: true,
};

/**
 * A key or a range in the form of the protocol. An empty prefix means every key.
 * @throws ClientError INVALID_ARGUMENT: a misspelt end must not turn a range into all keys
 */
export function toWireRange(keys: Bytes | KeyRange): WireRange {
  if (typeof keys !== 'object' || keys === null || isBytes(keys)) return { key: toBytes(keys), rangeEnd: NONE };
  known(keys, FIELDS);
  const given = Object.values(keys).filter((each) => each !== undefined).length;
  if (given > ('key' in keys || 'prefix' in keys ? 1 : 2))
    throw wrong('the range', keys, 'a key, a prefix, or from and to');
  if ('key' in keys) return { key: toBytes(keys.key), rangeEnd: NONE };
  if ('prefix' in keys) {
    const prefix = toBytes(keys.prefix, 'prefix');
    return prefix.length === 0 ? { key: ZERO, rangeEnd: ZERO } : { key: prefix, rangeEnd: prefixEnd(prefix) };
  }
  const from = toBytes(keys.from, 'from');
  const key = from.length === 0 ? ZERO : from;
  return { key, rangeEnd: 'to' in keys ? toBytes(keys.to, 'to') : ZERO };
}
