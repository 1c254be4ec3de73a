/** The sizes of the state, as status and metrics report them. */
import type { ReplicatedState } from '@understudy/state-machine';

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
