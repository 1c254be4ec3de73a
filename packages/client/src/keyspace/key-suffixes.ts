// Any number of callers and processes may share a lease, so its id alone does not make the key of a queue entry unique.
// A suffix does. Suffixes are reused, since each distinct key stays in the server's index until the next compaction.
import { randomId } from '../runtime/random-id.js';

const MAX_SPARES = 64;

const spares: string[] = [];

/** No other entry has it, in any process. */
export function takeSuffix(): string {
  return spares.pop() ?? `-${randomId()}`;
}

/** Only if its key is deleted, and no request in flight can create that key or delete a later one. */
export function recycleSuffix(suffix: string): void {
  if (spares.length < MAX_SPARES) spares.push(suffix);
}
