// An atomic read-modify-write of one key.
import { isAborted } from '@understudy/waiting';
import { callable } from '../contracts/arguments.js';
import { invalidArgument } from '../contracts/client-error.js';
import { type Bytes, copyBytes } from '../kv/key-range.js';
import { KeyValue } from '../kv/key-value.js';
import { compare, op } from '../kv/txn.js';
import { binaryText, compareBytes } from '../runtime/bytes.js';
import { type CheckedOptions, CONFLICT, checkOptions, retryConflicts, type UpdateOptions } from './conflicts.js';
import type { Keys } from './keys.js';
import { type Slot, Slots } from './slots.js';
import { type Swap, swap } from './swap.js';

/** Returns the new value, null to delete the key, or undefined to leave it as it is. */
export type Updater = (kv: KeyValue | undefined) => Bytes | null | undefined | Promise<Bytes | null | undefined>;

interface Update {
  readonly key: Uint8Array;
  readonly change: Updater;
  readonly slot: Slot;
}

/** The callers of one keyspace take turns, so that they do not conflict with each other. */
const turns = new Slots(1);

export async function update(
  keyspace: Keys,
  givenKey: Bytes,
  change: Updater,
  givenOptions: UpdateOptions,
): Promise<KeyValue | undefined> {
  const options = checkOptions(givenOptions);
  const key = copyBytes(givenKey, 'key');
  if (options.markerKey !== undefined && compareBytes(key, options.markerKey) === 0)
    throw invalidArgument('markerKey is the key itself');
  callable('change', change);
  const slot = await turns.take(keyspace, binaryText(key), options.signal);
  try {
    return await retryConflicts(keyspace, options, () => attempt(keyspace, { key, change, slot }, options));
  } finally {
    slot.free();
  }
}

async function attempt(
  keyspace: Keys,
  { key, change, slot }: Update,
  options: CheckedOptions,
): Promise<KeyValue | undefined | typeof CONFLICT> {
  const { signal } = options;
  const history = keyspace.clusterSignal;
  const { kv: old, header } = await keyspace.get(key, { signal }).catch((error: unknown) => {
    // Otherwise the timeouts of the waiters would add up.
    if (!isAborted(signal)) slot.rejectWaiters(error);
    throw error;
  });
  if (isAborted(history)) return CONFLICT;
  const changed = await change(old);
  if (changed === undefined || (changed === null && old === undefined)) return old;
  const value = changed === null ? null : copyBytes(changed, 'the new value');
  const request: Swap = {
    unchanged: [compare.modRevision(key, '=', old?.modRevision ?? 0)],
    writes: [value === null ? op.delete(key) : op.put(key, value, { ignoreLease: old !== undefined })],
    readAt: header.revision,
    history,
    // "The key is missing" holds again after a delete, so two attempts could both be applied.
    witness: old === undefined ? undefined : { key, value },
  };
  const revision = await swap(keyspace, request, options);
  if (revision === CONFLICT) return CONFLICT;
  if (value === null) return undefined;
  const { createRevision = revision, version = 0, lease = 0n } = old ?? {};
  return new KeyValue({ key, value, createRevision, modRevision: revision, version: version + 1, lease });
}
