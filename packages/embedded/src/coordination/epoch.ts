/**
 * A token is the epoch plus a revision. Revisions fall when data is restored or lost, but a new Raft term begins then.
 * So the first lock of each term raises the epoch to the clock, and an epoch is valid only for requests of its term.
 */
import { randomBytes } from 'node:crypto';
import { compare, op } from '@understudy/client';
import { type Context, PREFIX, pause, REPEATABLE, RETRY_MS } from './context.js';

export interface Epoch {
  readonly base: number;
  readonly raftTerm: number;
}

interface Raise {
  readonly clusterId: number;
  readonly raftTerm: number;
  /** Until this time, a copy of an earlier release may still use the previous epoch. */
  readonly settledAtMs: number;
}

const EPOCH_KEY = 'epoch';
const RAISE_KEY = 'epoch-raise';
/** Tokens stay behind the clock as long as the cluster makes fewer revisions than this. */
const REVISIONS_PER_MS = 1000;
/** An earlier release reads the epoch once for a lease, and uses that lease for 10 s whatever the term. */
const SETTLE_MS = 12_000;
/** The upper bits of a lease whose owner checks the term. */
const LEASE_TAG = 0x75e3n;
const RANDOM_BITS = 48n;
const LEASES_AT_ONCE = 100;

export function newLeaseId(): bigint {
  return (LEASE_TAG << RANDOM_BITS) | BigInt.asUintN(Number(RANDOM_BITS), randomBytes(8).readBigUInt64BE());
}

/** @throws ClientError */
export async function currentEpoch(context: Context, signal: AbortSignal): Promise<Epoch> {
  const { keys } = context;
  for (;;) {
    const { kvs, header } = await keys.getAll(EPOCH_KEY, { signal });
    const [epoch, raised] = [EPOCH_KEY, RAISE_KEY].map((name) => kvs.find(({ key }) => textOf(key) === name));
    const { clusterId, raftTerm, revision } = header;
    const base = Number(epoch?.text() ?? 0);
    const last = raised?.json() as Raise | undefined;
    if (epoch !== undefined && last?.clusterId === clusterId && last.raftTerm === raftTerm) {
      await waitForOlderCopies(context, last, signal);
      return { base, raftTerm };
    }
    const raise: Raise = { clusterId, raftTerm, settledAtMs: epoch === undefined ? 0 : Date.now() + SETTLE_MS };
    const next = Math.max(base, Date.now() * REVISIONS_PER_MS - revision);
    await keys.txn(
      {
        compare: [compare.modRevision(EPOCH_KEY, '=', epoch?.modRevision ?? 0)],
        success: [op.put(EPOCH_KEY, String(next)), op.put(RAISE_KEY, JSON.stringify(raise))],
      },
      { ...REPEATABLE, signal },
    );
  }
}

/** An older copy that queued behind this one with the previous epoch would get a lower token. */
async function waitForOlderCopies(context: Context, { settledAtMs }: Raise, signal: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + Math.min(SETTLE_MS, settledAtMs - Date.now());
  if (performance.now() >= deadlineMs) return;
  const { leases } = await context.keys.lease.leases({ signal });
  const untagged = leases.map(({ id }) => id).filter((id) => id >> RANDOM_BITS !== LEASE_TAG);
  let suspects = await usableForLocks(context, untagged, signal);
  if (suspects.length > 0) {
    context.logger.info({}, `a lock waits up to ${SETTLE_MS / 1000} s for leases that may belong to an older release`);
  }
  while (suspects.length > 0 && performance.now() < deadlineMs) {
    await pause(RETRY_MS, signal);
    suspects = await usableForLocks(context, suspects, signal);
  }
}

/** The leases that still exist, and have no key of the app. */
async function usableForLocks({ keys }: Context, ids: readonly bigint[], signal: AbortSignal): Promise<bigint[]> {
  const usable: bigint[] = [];
  for (let at = 0; at < ids.length; at += LEASES_AT_ONCE) {
    const reads = ids.slice(at, at + LEASES_AT_ONCE).map((id) => keys.lease.timeToLive(id, { keys: true, signal }));
    for (const lease of await Promise.all(reads)) {
      if (lease.ttl >= 0 && lease.keys.every((key) => textOf(key).startsWith(PREFIX))) usable.push(lease.id);
    }
  }
  return usable;
}

function textOf(key: Uint8Array): string {
  return Buffer.from(key).toString();
}
