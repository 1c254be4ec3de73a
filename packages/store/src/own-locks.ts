/**
 * The locks of the stores that this process has open. The system releases such a lock as soon as the process closes any
 * descriptor of the file, so a second attempt must be refused before it opens one.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { StoreError } from './store-error.js';

export const LOCK_FILE = 'LOCK';

const held = new Set<string>();

/** The same for every path to the file; null if there is none. */
function identityOfLock(directory: string): string | null {
  try {
    const { dev, ino } = statSync(join(directory, LOCK_FILE), { bigint: true });
    return `${dev} ${ino}`;
  } catch {
    return null;
  }
}

/** Call it when the store has opened, and the result when it has closed. */
export function noteOwnLock(directory: string): () => void {
  const identity = identityOfLock(directory);
  if (identity === null) return () => undefined;
  held.add(identity);
  return () => void held.delete(identity);
}

export function refuseOwnLock(directory: string, doing: string): void {
  const identity = identityOfLock(directory);
  if (identity !== null && held.has(identity)) throw new StoreError('locked', `${doing}: this process has it open`);
}
