/** The sizes of the state, as status and metrics report them. */
import { ownFault } from '@understudy/cluster/internal/machine';
import type { ReplicatedState } from '@understudy/state-machine';
import { atMost } from '@understudy/waiting';
import type { Member } from './member.js';

/** A disk hangs for some seconds before it counts as stalled. */
const MEASURE_TIMEOUT_MS = 2000;

export interface StateSizes {
  /** The size of the state's files, when they were last measured. */
  readonly onDisk: number;
  /** The size of the state's records, flushed or not, before compression. The quota limits this. */
  readonly inUse: number;
  /**
   * The larger of the two. Tools for etcd subtract the size in use from it, and warn when it nears the quota: both go
   * wrong with files that are smaller than their records.
   */
  readonly total: number;
}

export function stateSizes({ diskUsage, mvcc }: ReplicatedState): StateSizes {
  const onDisk = diskUsage.bytes;
  const inUse = mvcc.stats().bytes;
  return { onDisk, inUse, total: Math.max(onDisk, inUse) };
}

/** Measures the state's files again. If the disk hangs, the last measurement stays. */
export async function refreshStateSizes({ node, state }: Member): Promise<void> {
  if (ownFault(node) !== 'disk-stalled') await atMost(MEASURE_TIMEOUT_MS, state.diskUsage.look());
}
