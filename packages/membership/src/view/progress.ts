/**
 * Whether a member that is behind makes progress. It does while its snapshot advances or its lag shrinks. That progress
 * lasts only if the snapshot is not a retry, or if the lag is smaller than `learnerStallMs` earlier. Other progress is
 * taken back when the snapshot fails or the lag grows again. So neither endless retries nor pauses between bursts of
 * writes hide a stall.
 */
import type { MemberHealth, MemberObservation, TrackContext } from './member-health.js';

export const DEFAULT_LEARNER_STALL_MS = 5 * 60_000;

/** How many lags are kept of the last `learnerStallMs`. */
const SAMPLES = 20;

interface LagSample {
  readonly atMs: number;
  readonly lag: number;
}

type Progress = Pick<MemberHealth, 'progressAtMs' | 'behind'>;

export function trackProgress(
  previous: MemberHealth,
  { answers, failedSnapshots = 0, lagBytes, match, replication, snapshot }: MemberObservation,
  { lastIndex, learnerStallMs = DEFAULT_LEARNER_STALL_MS }: TrackContext,
  nowMs: number,
): Progress {
  const before = previous.behind ?? { gainedAtMs: previous.progressAtMs, storedAtMs: null, failedSnapshots, lags: [] };
  const hasLag = replication !== 'snapshot' && match > 0;
  const lags = hasLag ? before.lags : [];
  // A member that copies large entries gains, even if clients write more small ones meanwhile.
  const lag = lagBytes ?? lastIndex - match;
  const isBelow = (sample: LagSample | undefined): boolean => sample === undefined || lag < sample.lag;
  const copies = (snapshot?.sentBytes ?? 0) > previous.snapshotSentBytes;
  const stores = answers && match > previous.match;
  // The newest sample may be so young that any answer is below it.
  const shrinks = isBelow(lags.at(-2) ?? lags[0]);
  const gains = (copies && failedSnapshots === 0) || (stores && isBelow(lags[0]));
  const gainedAtMs = gains ? nowMs : before.gainedAtMs;
  const isSetBack = failedSnapshots > before.failedSnapshots || !shrinks;
  const isSampleDue = hasLag && nowMs - (lags.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= learnerStallMs / SAMPLES;
  return {
    progressAtMs: copies || (stores && shrinks) ? nowMs : isSetBack ? gainedAtMs : previous.progressAtMs,
    behind: {
      gainedAtMs,
      storedAtMs: stores ? nowMs : before.storedAtMs,
      failedSnapshots,
      lags: isSampleDue ? [...lags.slice(-SAMPLES), { atMs: nowMs, lag }] : lags,
    },
  };
}
