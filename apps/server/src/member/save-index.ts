/** Spares the next start the records that are newer than the saved index. The member still serves meanwhile. */
import { setTimeout } from 'node:timers/promises';
import type { ReplicatedState } from '@understudy/state-machine';

/** A stop waits only so long, and begins no save that would take longer. */
const MAX_WAIT_MS = 2000;
const MAX_RECORDS = 1_000_000;

export async function saveIndexBeforeStop(state: ReplicatedState): Promise<void> {
  if (state.mvcc.stats().records > MAX_RECORDS) return;
  await Promise.race([state.saveIndex(), setTimeout(MAX_WAIT_MS, undefined, { ref: false })]);
}
