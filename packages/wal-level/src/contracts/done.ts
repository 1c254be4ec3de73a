/** A call with a callback, as a promise. */
import type { Done } from '@understudy/store';

export function done(start: (then: Done) => void): Promise<void> {
  return new Promise((resolve, reject) => start((error) => (error === null ? resolve() : reject(error))));
}
