/**
 * A copy of an earlier release reads the epoch once for a lease, and reuses that lease for 10 s whatever the term. If the
 * epoch rose meanwhile, its tokens would be lower than those of other copies. Its locks show by a lease id without a tag.
 */
import { randomBytes } from 'node:crypto';
import type { ClientError } from '@understudy/client';
import { linkSignals, sleep } from '@understudy/waiting';
import { type Context, REPEATABLE, RETRY_MS } from './context.js';

/** The upper bits of a lease whose owner checks the term. */
const LEASE_TAG = 0x75e3n;
const RANDOM_BITS = 48n;
const REUSE_MS = 12_000;
/** More than a cluster of copies makes in that time. */
const RECENT_REVISIONS = 20_000;
/** The keys of `leaders/` and `locks/`. */
const QUEUES = { prefix: 'l' };
/** Among those keys, so that a watch of their history sees where the present begins. */
const MARKER_KEY = 'lock-marker';

export function newLeaseId(): bigint {
  return (LEASE_TAG << RANDOM_BITS) | BigInt.asUintN(Number(RANDOM_BITS), randomBytes(8).readBigUInt64BE());
}

/**
 * True as soon as an older copy asks for a lock, and false once none can reuse a lease. It waits only if the recent
 * history has such a request: that alone does not show that the copy runs, since the history may come from a backup.
 * @throws ClientError
 */
export async function olderCopyTakesLocks(context: Context, signal: AbortSignal): Promise<boolean> {
  if (!(await hasUntaggedLease(context, signal))) return false;
  const { revision } = (await context.keys.put(MARKER_KEY, '', { ...REPEATABLE, signal })).header;
  if (!(await hasOlderRequest(context, revision - RECENT_REVISIONS, revision, signal))) return false;
  context.logger.info({}, `a lock waits up to ${REUSE_MS / 1000} s for the leases of an older release`);
  const wait = linkSignals(signal);
  try {
    const ended = untilUnusable(context, wait.signal).then(() => false);
    return await Promise.race([hasOlderRequest(context, revision, Infinity, wait.signal), ended]);
  } finally {
    wait.abort();
    wait.unlink();
  }
}

async function untilUnusable(context: Context, signal: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + REUSE_MS;
  do await sleep(RETRY_MS, signal);
  while (performance.now() < deadlineMs && (await hasUntaggedLease(context, signal)));
}

/** Between two revisions, as far as they are not compacted. */
async function hasOlderRequest(context: Context, from: number, to: number, signal: AbortSignal): Promise<boolean> {
  const options = { startRevision: Math.max(1, from), ignore: 'deletes', signal } as const;
  try {
    for await (const { kv } of context.keys.watch(QUEUES, options)) {
      if (kv.modRevision >= to) break;
      if (isUntagged(kv.lease)) return true;
    }
    return false;
  } catch (error) {
    const { compactRevision } = error as ClientError;
    if (compactRevision === undefined) throw error;
    return compactRevision < to && (await hasOlderRequest(context, compactRevision, to, signal));
  }
}

async function hasUntaggedLease({ keys }: Context, signal: AbortSignal): Promise<boolean> {
  const { leases } = await keys.lease.leases({ signal });
  return leases.some(({ id }) => isUntagged(id));
}

function isUntagged(lease: bigint): boolean {
  return lease !== 0n && lease >> RANDOM_BITS !== LEASE_TAG;
}
