// What `update` and `transact` share: read, compute and compare-and-swap, until no other writer was faster. An attempt is
// repeated only if its write was certainly not applied, so a change is never applied twice.
import { sleep } from '@understudy/waiting';
import { checkSignal, flag, known, type Names } from '../contracts/arguments.js';
import type { WriteOptions } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import { checkNumber } from '../contracts/client-options.js';
import { type Bytes, copyBytes } from '../kv/key-range.js';
import type { Keys } from './keys.js';

/** Options of `update` and `transact`. */
export interface UpdateOptions extends Pick<WriteOptions, 'unguarded'> {
  /**
   * A further key, which is overwritten with a random id along with the others. After a lost answer, it tells this write
   * from that of another caller. Default: none, and such a call may fail with `outcome: 'unknown'`.
   */
  readonly markerKey?: Bytes | undefined;
  /** After this many conflicts, the call fails with `ABORTED`, and has changed nothing. Default: no limit. */
  readonly maxAttempts?: number | undefined;
  /** Ends the call. Without it, each request has the client's `timeoutMs`. */
  readonly signal?: AbortSignal | undefined;
}

export interface CheckedOptions extends UpdateOptions {
  readonly markerKey: Uint8Array | undefined;
}

/** The result of an attempt that has changed nothing, and never will. */
export const CONFLICT = Symbol('conflict');

const UPDATE_OPTIONS: Names<UpdateOptions> = { markerKey: true, maxAttempts: true, signal: true, unguarded: true };
/** The longest pause after a conflict. */
const MAX_BACKOFF_MS = 50;

/** @throws ClientError INVALID_ARGUMENT; CANCELLED by the signal */
export function checkOptions(options: UpdateOptions): CheckedOptions {
  const { markerKey, maxAttempts, signal, unguarded } = known(options, UPDATE_OPTIONS);
  if (maxAttempts !== undefined) checkNumber('maxAttempts', maxAttempts, 1, Number.MAX_SAFE_INTEGER);
  flag('unguarded', unguarded);
  checkSignal(signal);
  return { ...options, markerKey: markerKey === undefined ? undefined : copyBytes(markerKey, 'markerKey') };
}

/** @throws ClientError ABORTED after `maxAttempts`; or what `attempt` throws */
export async function retryConflicts<T>(
  keyspace: Keys,
  { maxAttempts, signal }: UpdateOptions,
  attempt: () => Promise<T | typeof CONFLICT>,
): Promise<T> {
  for (let conflicts = 0; ; conflicts += 1) {
    const result = await attempt();
    if (result !== CONFLICT) return result;
    if (conflicts + 1 === maxAttempts) {
      const text = `another writer changed a key during each of ${maxAttempts} attempts`;
      throw new ClientError('ABORTED', text, { outcome: 'not-applied', retryable: true });
    }
    await sleep(Math.random() * Math.min(MAX_BACKOFF_MS, 2 ** conflicts), signal ?? keyspace.clusterSignal);
    checkSignal(signal);
  }
}
