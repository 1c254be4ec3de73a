/** Values are stored as JSON. What would come back as something else is refused, so that their types stay true. */
import { wrong } from '../contracts/arguments.js';
import { ClusterError } from '../contracts/cluster-error.js';

const MAX_BYTES = 1024 * 1024;
const JSON_TYPES = 'null, a boolean, a finite number, a text, an array or a plain object';

/** @throws ClusterError `invalid-argument` */
export function encode(what: string, value: unknown): string {
  if (value === undefined) throw wrong(what, value, JSON_TYPES);
  // `this` has the part as it was before `toJSON`.
  function check(this: Record<string, unknown>, key: string, converted: unknown): unknown {
    const part = this[key];
    if (isJson(part) || (part === undefined && !Array.isArray(this))) return converted;
    throw wrong(key === '' ? what : `${JSON.stringify(key)} in ${what}`, part, JSON_TYPES);
  }
  try {
    const text = JSON.stringify(value, check);
    if (Buffer.byteLength(text) <= MAX_BYTES) return text;
    throw new Error(`it has ${Buffer.byteLength(text)} bytes, and may have ${MAX_BYTES}`);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw new ClusterError('invalid-argument', `${what} cannot be stored: ${(error as Error).message}`);
  }
}

function isJson(value: unknown): boolean {
  if (typeof value !== 'object') return ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);
  // By the length of its chain of prototypes, since test runners make objects in other realms.
  return (
    value === null ||
    Array.isArray(value) ||
    Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null
  );
}

/** A change of the result would be seen by this copy alone. */
export function decodeFrozen<T>(text: string): T {
  return JSON.parse(text, (_key, part: unknown) => Object.freeze(part)) as T;
}
