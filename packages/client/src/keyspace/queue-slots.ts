// Limits the entries that one keyspace has in a queue; further callers wait here, in order. Each entry has a lease to
// renew, so without a limit the work to drain a queue would grow with the square of its length.
import { abortedError } from '../contracts/client-error.js';
import { onAbort } from '../runtime/abort-signals.js';
import type { Keyspace } from './keyspace.js';

const MAX_ENTRIES = 128;

interface Slots {
  // 1 <= taken <= MAX_ENTRIES
  taken: number;
  readonly waiters: Set<() => void>;
}

const slotsByKeyspace = new WeakMap<Keyspace, Map<string, Slots>>();

/**
 * The signal must not be aborted yet.
 * @returns a function to call once, which frees the slot
 * @throws ClientError CANCELLED by the signal
 */
export async function takeSlot(keyspace: Keyspace, name: string, signal: AbortSignal | undefined): Promise<() => void> {
  const byName = slotsByKeyspace.get(keyspace) ?? new Map<string, Slots>();
  const slots = byName.get(name) ?? { taken: 0, waiters: new Set() };
  slotsByKeyspace.set(keyspace, byName.set(name, slots));
  if (slots.taken < MAX_ENTRIES) slots.taken += 1;
  else await waitAmong(slots.waiters, signal);
  return () => {
    const [admitNext] = slots.waiters;
    if (admitNext !== undefined) admitNext();
    else if (slots.taken > 1) slots.taken -= 1;
    else byName.delete(name);
  };
}

function waitAmong(waiters: Set<() => void>, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const admit = (): void => {
      waiters.delete(admit);
      unlisten?.();
      resolve();
    };
    const unlisten =
      signal &&
      onAbort(signal, () => {
        waiters.delete(admit);
        reject(abortedError(signal, 'not-applied', undefined));
      });
    waiters.add(admit);
  });
}
