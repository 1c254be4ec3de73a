// Read, change, compare-and-swap, until no other writer was faster. A round is repeated only if its write was certainly
// not applied, so a change is never applied twice.
import { isAborted, linkSignals, sleep } from '@understudy/waiting';
import { callable, checkSignal, known, type Names } from '../contracts/arguments.js';
import { ClientError, invalidArgument } from '../contracts/client-error.js';
import { checkNumber } from '../contracts/client-options.js';
import { type Bytes, toBytes } from '../kv/key-range.js';
import { KeyValue } from '../kv/key-value.js';
import { binaryText, compareBytes } from '../runtime/bytes.js';
import type { Keys } from './keys.js';
import { type Slot, Slots } from './slots.js';
import { type Swap, swap } from './swap.js';

export interface UpdateOptions {
  /**
   * A second key, which is overwritten with a random id along with the first. After a lost answer, it tells this update
   * from another that wrote the same value. Default: none, and such an update fails with `outcome: 'unknown'`.
   */
  readonly markerKey?: Bytes | undefined;
  /** After this many conflicts, the update fails with `ABORTED`, and has changed nothing. Default: no limit. */
  readonly maxAttempts?: number | undefined;
  /** Ends the update. Without it, each request has the client's `timeoutMs`. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns the new value, null to delete the key, or undefined to leave it as it is. */
export type Updater = (kv: KeyValue | undefined) => Bytes | null | undefined | Promise<Bytes | null | undefined>;

interface Update extends Pick<Swap, 'key' | 'markerKey'> {
  readonly change: Updater;
  readonly slot: Slot;
}

const UPDATE_OPTIONS: Names<UpdateOptions> = { markerKey: true, maxAttempts: true, signal: true };
/** The longest pause after a conflict. */
const MAX_BACKOFF_MS = 50;

/** The callers of one keyspace take turns, so that they do not conflict with each other. */
const turns = new Slots(1);

export async function update(
  keyspace: Keys,
  givenKey: Bytes,
  change: Updater,
  options: UpdateOptions,
): Promise<KeyValue | undefined> {
  const { signal, maxAttempts } = known(options, UPDATE_OPTIONS);
  if (maxAttempts !== undefined) checkNumber('maxAttempts', maxAttempts, 1, Number.MAX_SAFE_INTEGER);
  const key = copy(givenKey, 'key');
  const markerKey = options.markerKey === undefined ? undefined : copy(options.markerKey, 'markerKey');
  if (markerKey !== undefined && compareBytes(key, markerKey) === 0)
    throw invalidArgument('markerKey is the key itself');
  callable('change', change);
  checkSignal(signal);
  const slot = await turns.take(keyspace, binaryText(key), signal);
  try {
    for (let conflicts = 0; ; conflicts += 1) {
      const result = await round(keyspace, { key, markerKey, change, slot }, signal);
      if (result !== 'conflict') return result;
      if (conflicts + 1 === maxAttempts) {
        const text = `another writer changed the key during each of ${maxAttempts} attempts`;
        throw new ClientError('ABORTED', text, { outcome: 'not-applied', retryable: true });
      }
      await sleep(Math.random() * Math.min(MAX_BACKOFF_MS, 2 ** conflicts), signal ?? keyspace.clusterSignal);
    }
  } finally {
    slot.free();
  }
}

async function round(
  keyspace: Keys,
  { key, markerKey, change, slot }: Update,
  signal: AbortSignal | undefined,
): Promise<KeyValue | undefined | 'conflict'> {
  // In another history, the same revision may be that of another value.
  const history = keyspace.clusterSignal;
  const { kv: old, header } = await keyspace.get(key, { signal }).catch((error: unknown) => {
    // Otherwise the timeouts of the waiters would add up.
    if (!isAborted(signal)) slot.rejectWaiters(error);
    throw error;
  });
  if (isAborted(history)) return 'conflict';
  const changed = await change(old);
  if (changed === undefined || (changed === null && old === undefined)) return old;
  const value = changed === null ? null : copy(changed, 'the new value');
  const link = linkSignals(signal, history);
  try {
    const revision = await swap(keyspace, { key, markerKey, old, readAt: header.revision, value }, link.signal);
    if (revision === undefined) return 'conflict';
    if (value === null) return undefined;
    const { createRevision = revision, version = 0, lease = 0n } = old ?? {};
    return new KeyValue({ key, value, createRevision, modRevision: revision, version: version + 1, lease });
  } catch (error) {
    if (history.aborted && (error as ClientError).outcome === 'not-applied') return 'conflict';
    throw error;
  } finally {
    link.unlink();
  }
}

// The caller may reuse its buffers.
function copy(bytes: Bytes, name: string): Uint8Array {
  return new Uint8Array(toBytes(bytes, name));
}
