/** How the result of a typed command carries a throw to its caller, and to whoever repeats its id. */

import { inspect, types } from 'node:util';
import { ClusterError } from '../../runtime/errors.js';

const THROWN = 'understudy.thrown';
/** A key beside `THROWN`, in the caller's copy: other members may have applied the command. */
const DOUBTFUL = 'understudy.doubtful';

/** The fields of an error are primitives. So an array in `returned` marks a result that has the key `THROWN` itself. */
interface Thrown {
  readonly message: string;
  readonly returned?: unknown;
}

function thrownIn(result: unknown): Thrown | undefined {
  return (result as { [THROWN]?: Thrown } | null | undefined)?.[THROWN];
}

export function wrapReturned(result: unknown): unknown {
  return thrownIn(result) === undefined ? result : { [THROWN]: { message: '', returned: [result] } };
}

/** Keeps the name, the message, and fields with primitive values, such as a `code`. */
export function wrapThrown(error: unknown): unknown {
  if (!isError(error)) return { [THROWN]: { message: textOf(error) } };
  const fields = Object.entries({ ...error, name: error.name }).filter(([, value]) => Object(value) !== value);
  return { [THROWN]: { ...Object.fromEntries(fields), message: error.message } };
}

/** Returns what the function of a command has returned, or throws `refused` with what it has thrown. */
export function unwrapResult(result: unknown): unknown {
  const thrown = thrownIn(result);
  if (thrown === undefined) return result;
  if (Array.isArray(thrown.returned)) return thrown.returned[0];
  const outcome = Object.hasOwn(result as object, DOUBTFUL) ? 'unknown' : 'not-applied';
  throw new ClusterError('refused', thrown.message, { cause: errorOf(thrown), outcome });
}

/** Whether the command has thrown because of a bug. */
export function hasBug(result: unknown): result is object {
  const thrown = thrownIn(result);
  return thrown !== undefined && isBug(errorOf(thrown));
}

/** The caller then gets the outcome `unknown`. */
export function markDoubtful(result: object): void {
  Reflect.set(result, DOUBTFUL, true);
}

/** An object without a prototype has no text of its own. */
function textOf(value: unknown): string {
  try {
    return String(value);
  } catch {
    return inspect(value);
  }
}

function errorOf(thrown: Thrown): Error {
  return Object.assign(new Error(thrown.message), thrown);
}

/** JavaScript throws these for mistakes in a program. */
export function isBug(error: unknown): error is Error {
  return isError(error) && (error.name === 'TypeError' || error.name === 'ReferenceError');
}

function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}
