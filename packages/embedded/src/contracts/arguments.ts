/** Checks of what an app passes in. Each throws ClusterError `invalid-argument`, which names the argument. */
import { inspect } from 'node:util';
import { ClusterError } from './cluster-error.js';

const MAX_NAME_CHARACTERS = 500;

export function wrong(what: string, value: unknown, expected: string): ClusterError {
  const shown = inspect(value, { depth: 0, maxStringLength: 60, maxArrayLength: 5, breakLength: Infinity });
  return new ClusterError('invalid-argument', `${what} is ${shown}; it must be ${expected}`);
}

export function checkName(what: string, name: string): void {
  // Half a surrogate pair has no UTF-8, so two such names could be one key.
  if (typeof name === 'string' && name !== '' && name.length <= MAX_NAME_CHARACTERS && !/\p{Cs}/u.test(name)) return;
  throw wrong(what, name, `a text of 1 to ${MAX_NAME_CHARACTERS} characters`);
}

export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== 'function') throw wrong(what, value, 'a function');
}

export function checkWhole(what: string, value: number | undefined, min: number, max: number): void {
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return;
  throw wrong(what, value, `a whole number from ${min} to ${max}`);
}

export function checkType(what: string, value: unknown, type: 'string' | 'boolean'): void {
  if (value === undefined || (typeof value === type && value !== '')) return;
  throw wrong(what, value, type === 'string' ? 'a text that is not empty' : 'true or false');
}

export function checkSignal(signal: unknown): void {
  if (signal !== undefined && !(signal instanceof AbortSignal)) throw wrong('signal', signal, 'an AbortSignal');
}

/** A misspelt option would otherwise be ignored. */
export function checkOptions<T extends object>(call: string, options: T, names: readonly (keyof T & string)[]): T {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw wrong(`the options argument of ${call}`, options, 'an object');
  }
  const unknown = Object.keys(options).find((name) => !(names as readonly string[]).includes(name));
  if (unknown === undefined) return options;
  throw new ClusterError('invalid-argument', `${call} has no option ${inspect(unknown)}; it has ${names.join(', ')}`);
}
