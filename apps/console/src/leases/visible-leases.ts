/** Leases, as far as the user may see them. The cluster refuses an answer that involves any key the user may not read. */
import { type Client, ClientError } from '@understudy/client';
import type { LeaseTimeToLiveResponse } from '@understudy/protocol';
import { accessOf, rangeOf } from '../keys/spans.js';

export const MAX_SCANNED_KEYS = 5000;

export interface Lease extends Omit<LeaseTimeToLiveResponse, 'keys'> {
  /** Undefined if the user may not read all of them. */
  readonly keys: readonly Uint8Array[] | undefined;
}

interface LeaseList {
  readonly ids: readonly bigint[];
  /** Only the leases of keys that the user may read. */
  readonly isPartial: boolean;
}

export async function listLeases(client: Client, signal: AbortSignal): Promise<LeaseList> {
  const all = await client.lease.leases({ signal }).catch(ignoreDenial);
  const ids = all?.leases.map(({ id }) => id) ?? (await leasesOfReadableKeys(client, signal));
  return { ids: Array.from(BigInt64Array.from(ids).sort()), isPartial: all === undefined };
}

export async function readLease({ lease }: Client, id: bigint, signal: AbortSignal): Promise<Lease> {
  const whole = await lease.timeToLive(id, { keys: true, signal }).catch(ignoreDenial);
  return whole ?? { ...(await lease.timeToLive(id, { signal })), keys: undefined };
}

async function leasesOfReadableKeys(client: Client, signal: AbortSignal): Promise<Set<bigint>> {
  const { read } = accessOf((await client.auth.whoAmI({ signal })).permissions);
  const pages = read.map((span) => client.range(rangeOf(span), { keysOnly: true, limit: MAX_SCANNED_KEYS, signal }));
  return new Set((await Promise.all(pages)).flatMap(({ kvs }) => kvs.flatMap(({ lease }) => lease || [])));
}

function ignoreDenial(error: unknown): undefined {
  if (error instanceof ClientError && error.code === 'PERMISSION_DENIED') return undefined;
  throw error;
}
