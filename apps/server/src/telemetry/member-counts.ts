/** Counters of this member since its start: plain numbers, which the metrics read at each scrape. */

/** A read index that takes longer is slow, as in etcd. */
export const SLOW_READ_INDEX_MS = 500;

export class MemberCounts {
  /** Range requests answered, without those in transactions. */
  ranges = 0;
  slowCalls = 0;
  slowReadIndexes = 0;
  failedReadIndexes = 0;
  /** Heartbeats that it sent late as the leader, because its event loop was held up. */
  lateHeartbeats = 0;
  leasesRenewed = 0;
  watchStreams = 0;
  /** Events sent to watches. */
  watchEvents = 0;
  /** Events read from the state that wait for a client's connection. */
  pendingEvents = 0;
  healthSuccesses = 0;
  healthFailures = 0;
  defragmenting = 0;
}
