// One compare-and-swap, and what became of it if its answer is lost. It is then sent again, since its comparison holds
// for one attempt at most. If that fails, an attempt can only have been the first change after the read, which the
// history shows. What the history cannot decide is reported as unknown.
import type { Compare, RequestOp } from '@understudy/protocol';
import { limitTime, linkSignals } from '@understudy/waiting';
import type { WriteOptions } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import { compare, op, type TxnSpec } from '../kv/txn.js';
import { compareBytes } from '../runtime/bytes.js';
import type { WatchEvent } from '../watch/watcher.js';
import { type CheckedOptions, CONFLICT } from './conflicts.js';
import { lostHoldError } from './guard.js';
import type { Keys } from './keys.js';

export interface Swap {
  /** The comparisons that hold while the keys that were read are as they were at the revision `readAt`. */
  readonly unchanged: readonly Compare[];
  readonly writes: readonly RequestOp[];
  readonly readAt: number;
  /** The `clusterSignal` of the reads. In another history, the same revision may be that of other values. */
  readonly history: AbortSignal;
  /** The only key that is read and written, if it exists; and its new value, or null for a delete. */
  readonly witness?: { readonly key: Uint8Array; readonly value: Uint8Array | null } | undefined;
}

interface MarkedSwap extends Swap {
  readonly markerKey: Uint8Array | undefined;
  /** The value of the marker. */
  readonly id: string;
}

const HISTORY_MS = 10_000;

/**
 * @returns the revision of the write
 * @throws ClientError
 */
export async function swap(
  keyspace: Keys,
  request: Swap,
  { markerKey, signal, unguarded }: CheckedOptions,
): Promise<number | typeof CONFLICT> {
  const link = linkSignals(signal, request.history);
  try {
    return await send(keyspace, { ...request, markerKey, id: randomId() }, { signal: link.signal, unguarded });
  } catch (error) {
    if (request.history.aborted && (error as ClientError).outcome === 'not-applied') return CONFLICT;
    throw error;
  } finally {
    link.unlink();
  }
}

async function send(keyspace: Keys, request: MarkedSwap, options: WriteOptions): Promise<number | typeof CONFLICT> {
  try {
    const { succeeded, header } = await keyspace.txn(txnOf(request), { ...options, retry: 'safe' });
    return succeeded ? header.revision : CONFLICT;
  } catch (error) {
    if ((error as ClientError).outcome !== 'unknown') throw error;
    const outcome = await findOutcome(keyspace, request, options).catch((cause: ClientError) => {
      throw unknownOutcome(cause);
    });
    if (outcome === 'unknown') throw unknownOutcome(error as ClientError);
    return outcome;
  }
}

function txnOf({ unchanged, writes, readAt, markerKey, id }: MarkedSwap): TxnSpec {
  if (markerKey === undefined) return { compare: unchanged, success: writes };
  return {
    compare: [...unchanged, compare.modRevision(markerKey, '<', readAt + 1)],
    success: [...writes, op.put(markerKey, id)],
  };
}

async function findOutcome(
  keyspace: Keys,
  request: MarkedSwap,
  options: WriteOptions,
): Promise<number | typeof CONFLICT | 'unknown'> {
  const { markerKey, witness, readAt, id } = request;
  const watchedKey = markerKey ?? witness?.key;
  if (watchedKey === undefined) return 'unknown';
  // A changed marker stops an attempt that is still on its way.
  const txn = { ...txnOf(request), failure: markerKey === undefined ? [] : [op.put(markerKey, '')] };
  const { succeeded, header } = await keyspace.txn(txn, { ...options, retry: 'at-least-once' });
  if (succeeded) return header.revision;
  const first = await firstChange(keyspace, watchedKey, readAt, options.signal);
  if (first === undefined) return 'unknown';
  const { type, kv } = first;
  if (markerKey !== undefined) return kv.text() === id ? kv.modRevision : CONFLICT;
  const mayBeOwn = witness?.value ? type === 'put' && compareBytes(kv.value, witness.value) === 0 : type === 'delete';
  return mayBeOwn ? 'unknown' : CONFLICT;
}

/** Undefined if it does not arrive in time. */
async function firstChange(
  keyspace: Keys,
  key: Uint8Array,
  afterRevision: number,
  signal: AbortSignal | undefined,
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
  if (cause.lostHold !== undefined) return lostHoldError(cause.lostHold, 'unknown', cause);
  return new ClientError(cause.code, cause.message, { ...cause, outcome: 'unknown', retryable: false, cause });
}

/** 64 random bits in hexadecimal. The client's `random` cannot make them: it may be seeded alike in every process. */
function randomId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(8));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
