// One compare-and-swap, and what became of it if its answer is lost. It is then sent again, since its comparison holds
// for one attempt at most. If that fails, an attempt can only have been the first change after the read, which the
// history shows. What the history cannot decide is reported as unknown.
import { limitTime } from '@understudy/waiting';
import { ClientError } from '../contracts/client-error.js';
import type { KeyValue } from '../kv/key-value.js';
import { compare, op, type TxnSpec } from '../kv/txn.js';
import { compareBytes } from '../runtime/bytes.js';
import type { WatchEvent } from '../watch/watcher.js';
import type { Keys } from './keys.js';

export interface Swap {
  readonly key: Uint8Array;
  readonly markerKey: Uint8Array | undefined;
  /** The key at the revision `readAt`. */
  readonly old: KeyValue | undefined;
  readonly readAt: number;
  /** Null deletes the key. */
  readonly value: Uint8Array | null;
}

const HISTORY_MS = 10_000;

/**
 * @returns the revision of the write; undefined if it was not applied and never will be
 * @throws ClientError
 */
export async function swap(keyspace: Keys, request: Swap, signal: AbortSignal): Promise<number | undefined> {
  const id = randomId();
  try {
    const { succeeded, header } = await keyspace.txn(txnOf(request, id), { retry: 'safe', signal });
    return succeeded ? header.revision : undefined;
  } catch (error) {
    if ((error as ClientError).outcome !== 'unknown') throw error;
    const outcome = await findOutcome(keyspace, request, id, signal).catch((cause: ClientError) => {
      throw unknownOutcome(cause);
    });
    if (outcome === 'unknown') throw unknownOutcome(error as ClientError);
    return outcome;
  }
}

function txnOf({ key, markerKey, old, readAt, value }: Swap, id: string): TxnSpec {
  const unchanged = compare.modRevision(key, '=', old?.modRevision ?? 0);
  const write = value === null ? op.delete(key) : op.put(key, value, { ignoreLease: old !== undefined });
  if (markerKey === undefined) return { compare: [unchanged], success: [write] };
  return {
    compare: [unchanged, compare.modRevision(markerKey, '<', readAt + 1)],
    success: [write, op.put(markerKey, id)],
  };
}

async function findOutcome(
  keyspace: Keys,
  request: Swap,
  id: string,
  signal: AbortSignal,
): Promise<number | undefined | 'unknown'> {
  const { key, markerKey, old, readAt, value } = request;
  // "The key is missing" holds again after a delete, so two attempts could both be applied.
  if (old === undefined && markerKey === undefined) return 'unknown';
  // A changed marker stops an attempt that is still on its way.
  const txn = { ...txnOf(request, id), failure: markerKey === undefined ? [] : [op.put(markerKey, '')] };
  const { succeeded, header } = await keyspace.txn(txn, { retry: 'at-least-once', signal });
  if (succeeded) return header.revision;
  const first = await firstChange(keyspace, markerKey ?? key, readAt, signal);
  if (first === undefined) return 'unknown';
  const { type, kv } = first;
  if (markerKey !== undefined) return kv.text() === id ? kv.modRevision : undefined;
  const mayBeOwn = value === null ? type === 'delete' : type === 'put' && compareBytes(kv.value, value) === 0;
  return mayBeOwn ? 'unknown' : undefined;
}

/** Undefined if it does not arrive in time. */
async function firstChange(
  keyspace: Keys,
  key: Uint8Array,
  afterRevision: number,
  signal: AbortSignal,
): Promise<WatchEvent | undefined> {
  const limit = limitTime(HISTORY_MS, signal);
  try {
    // One revision early, so that a compaction that may have dropped a delete fails the watch.
    for await (const event of keyspace.watch(key, { startRevision: afterRevision, signal: limit.signal })) {
      if (event.kv.modRevision > afterRevision) return event;
    }
    return undefined;
  } finally {
    limit.end();
  }
}

function unknownOutcome(cause: ClientError): ClientError {
  return new ClientError(cause.code, cause.message, { ...cause, outcome: 'unknown', retryable: false, cause });
}

/** 64 random bits in hexadecimal. The client's `random` cannot make them: it may be seeded alike in every process. */
function randomId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(8));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
