import { isAsyncFunction } from 'node:util/types';
import { RaftNodeError } from './errors.js';

/** Refuses `async` methods at the start, before a committed entry depends on them. Throws `invalid-options`. */
export function checkSynchronous<Owner>(owner: Owner, methods: readonly (keyof Owner & string)[]): void {
  const name = methods.find((method) => isAsyncFunction(owner[method]));
  if (name !== undefined)
    throw new RaftNodeError('invalid-options', `${name} is async; it must be done when it returns`);
}
