// The ids of members and clusters. Their type is `number`, which holds Understudy's ids. etcd's ids use all 64 bits, so
// an id beyond 2^53 is a bigint at run time. Each id has only one form, so `===` compares any two.
import { numberIfExact } from './int64.js';

/** The id that has these 64 bits. */
export function idOf(bits: number | bigint): number {
  if (typeof bits === 'number' && bits >= 0) return bits;
  return numberIfExact(BigInt.asUintN(64, BigInt(bits))) as number;
}

/** Undefined unless the text has 1 to 16 hexadecimal digits. */
export function parseHexId(text: string): number | undefined {
  return /^[\da-f]{1,16}$/i.test(text) ? idOf(BigInt(`0x${text}`)) : undefined;
}

/** Makes `JSON.stringify` write the object's bigints as decimal strings, instead of throwing. */
export function withJsonIds<T extends object>(message: T): T {
  return Object.defineProperty(message, 'toJSON', { value: toJson });
}

function toJson(this: object): object {
  const fields = Object.entries(this).map(([name, value]) => [name, typeof value === 'bigint' ? String(value) : value]);
  return Object.fromEntries(fields);
}
