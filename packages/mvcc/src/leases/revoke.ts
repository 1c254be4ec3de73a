/** Revokes a lease: deletes its keys in key order, and then the lease, all in one revision. */
import { SortedRuns } from '../collections/sorted-runs.js';
import type { Outcome } from '../contracts/outcome.js';
import type { Lease } from '../key-index/lease-table.js';
import type { KvState } from '../state/kv-state.js';
import { noSteps, STEP_KEYS, type Steps } from '../state/long-change.js';

/** `beforeEnd` is done before the revision ends. */
export function* revokeInSteps(
  state: KvState,
  lease: Lease,
  beforeEnd: () => Steps<void> = noSteps,
): Steps<Outcome<{ readonly revision: number }>> {
  const keys = yield* inOrder(state, lease);
  let deleted = 0;
  for (let id = keys.next(); id !== undefined; id = keys.next()) {
    state.delete(state.index.table.entry(id));
    if (++deleted % STEP_KEYS === 0) yield;
  }
  yield* beforeEnd();
  state.leases.remove(lease);
  return { ok: true, revision: state.endRevision() };
}

/** The ids of the keys: their names would need more heap than the index. */
function* inOrder({ index, leases }: KvState, lease: Lease): Steps<SortedRuns<number>> {
  const keys = new SortedRuns<number>((a, b) => index.table.compare(a, b));
  let part: number[] = [];
  for (const { id } of leases.keysOf(lease)) {
    part.push(id);
    if (part.length < STEP_KEYS) continue;
    keys.add(part);
    part = [];
    yield;
  }
  keys.add(part);
  return keys;
}
