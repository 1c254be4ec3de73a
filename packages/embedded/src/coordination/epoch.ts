/**
 * A token is the epoch plus a revision. Revisions fall when data is restored or lost, but a new Raft term or cluster begins
 * then. So the first lock of each term raises the epoch to the clock, and an epoch is valid only for requests of its term.
 */
import { compare, op } from '@understudy/client';
import { type Context, REPEATABLE, UNGUARDED } from './context.js';

export interface Epoch {
  readonly base: number;
  readonly clusterId: number;
  readonly raftTerm: number;
}

interface Validity {
  readonly clusterId: number;
  readonly raftTerm: number;
}

const EPOCH_KEY = 'epoch';
const VALIDITY_KEY = 'epoch-raise';
/** Tokens stay behind the clock as long as the cluster makes fewer revisions than this. */
const REVISIONS_PER_MS = 1000;

/** Above the tokens that any cluster has given out so far, if the clocks agree. */
export function clockToken(): number {
  return Date.now() * REVISIONS_PER_MS;
}

/** The tokens of later requests are above `floor`. @throws ClientError */
export async function currentEpoch(context: Context, floor: number, signal: AbortSignal): Promise<Epoch> {
  const { keys } = context;
  for (;;) {
    const { kvs, header } = await keys.getAll(EPOCH_KEY, { signal });
    const [epoch, validity] = [EPOCH_KEY, VALIDITY_KEY].map((name) =>
      kvs.find(({ key }) => Buffer.from(key).toString() === name),
    );
    const { clusterId, raftTerm, revision } = header;
    const base = Number(epoch?.text() ?? 0);
    const last = validity?.json() as Validity | undefined;
    const isSameCluster = epoch !== undefined && (last?.clusterId ?? clusterId) === clusterId;
    const isUsable = isSameCluster && base + revision >= floor;
    if (isUsable && last?.raftTerm === raftTerm) return { base, clusterId, raftTerm };
    const next = Math.max(base, floor, clockToken() - revision);
    await keys.txn(
      {
        compare: [compare.modRevision(EPOCH_KEY, '=', epoch?.modRevision ?? 0)],
        success: [op.put(EPOCH_KEY, String(next)), op.put(VALIDITY_KEY, JSON.stringify({ clusterId, raftTerm }))],
      },
      { ...REPEATABLE, ...UNGUARDED, signal },
    );
  }
}
