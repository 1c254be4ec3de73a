// Checks the arguments of callers before anything is sent. Plain JavaScript has no compiler that refuses a number in
// place of a text, or a misspelt option that would be ignored. Each check returns the value, or throws INVALID_ARGUMENT
// with the argument's name.
import { abortedError, invalidArgument } from './client-error.js';

/** Names of options; `satisfies` ensures that the list is complete. */
export type Names<T> = Readonly<Record<keyof T, true>>;

/** Refuses an option that the call does not have. */
export function known<T extends object>(options: T, names: Names<T>): T {
  for (const name in options) {
    if (!Object.hasOwn(names, name) && options[name] !== undefined) {
      throw invalidArgument(`${name} is not an option here; there are ${Object.keys(names).join(', ')}`);
    }
  }
  return options;
}

export function flag(name: string, value: boolean | undefined): boolean {
  if (value === undefined || typeof value === 'boolean') return value ?? false;
  throw wrong(name, value, 'true or false');
}

/** Infinity means the largest safe number. */
export function whole(name: string, value: number | undefined): number {
  if (value === undefined) return 0;
  if (Number.isInteger(value) || value === Number.POSITIVE_INFINITY) return value;
  throw wrong(name, value, 'a whole number');
}

export function choice<T>(name: string, value: string, table: Readonly<Record<string, T>>): T {
  if (Object.hasOwn(table, value)) return table[value] as T;
  throw wrong(name, value, `one of ${Object.keys(table).join(', ')}`);
}

/** Lease ids have 64 bits; a number is exact up to 53. */
export function leaseId(value: bigint | number): bigint {
  if (typeof value === 'bigint') return value;
  if (Number.isSafeInteger(value)) return BigInt(value);
  throw wrong('lease', value, 'a bigint, or a whole number below 2^53');
}

export function text(name: string, value: string): string {
  if (typeof value === 'string') return value;
  throw wrong(name, value, 'a text');
}

export function callable<T>(name: string, value: T): T {
  if (typeof value === 'function') return value;
  throw wrong(name, value, 'a function');
}

/** Also throws if the signal is aborted already. */
export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal === undefined) return;
  if (typeof signal?.addEventListener !== 'function') throw wrong('signal', signal, 'an AbortSignal');
  if (signal.aborted) throw abortedError(signal, 'not-applied', undefined);
}

export function wrong(name: string, value: unknown, expected: string): Error {
  return invalidArgument(`${name} is ${show(value)}; it is ${expected}`);
}

function show(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'a list' : 'an object';
  return typeof value === 'function' ? 'a function' : String(value);
}
