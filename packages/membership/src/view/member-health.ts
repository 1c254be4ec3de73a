/**
 * What the leader has observed of a member over time: how long it has answered, how long it has been close enough to be
 * promoted, how fast it catches up, how often it fell silent, and how long its last round of catching up took. A round
 * replicates what the leader's log held when the round began (dissertation, section 4.2.1); a member whose round takes
 * longer than an election timeout would stall the cluster as a voter.
 *
 * The leader observes each member at a fixed interval, well below the election timeout. `track-record.ts` has the part
 * that outlives the leader.
 */
import type { ReplicationState, SnapshotProgress } from './cluster-view.js';
import { trackProgress } from './progress.js';

/** How many outages are kept. */
const FALLS_KEPT = 8;
/** A close member whose rounds take longer than this must show progress. */
const KEEPS_UP_MS = 2_000;

export interface MemberHealth {
  /** The time of the last observation. */
  readonly lookedAtMs: number;
  /** Since when the member has answered without interruption; null while it is unreachable. */
  readonly answersSinceMs: number | null;
  /**
   * Since when the member has been unreachable without interruption; null while it answers. Failover counts from here.
   */
  readonly quietSinceMs: number | null;
  /**
   * The start of the member's down-time; null if it has none. Unlike `quietSinceMs`, it is reset only after the member
   * has answered for the stabilization time. `removeDelayMs` counts from here.
   */
  readonly silentSinceMs: number | null;
  /** Set if an observation of the present outage had `hasStopped`. It outlasts a restart, until the member answers. */
  readonly hasStopped?: boolean;
  /** The start times of the member's last eight outages, without clean shutdowns, ascending. */
  readonly falls: readonly number[];
  /**
   * Since when the member has answered, replicated and been within `promoteMaxLag`, without a break; null if one of
   * these fails.
   */
  readonly closeSinceMs: number | null;
  /**
   * When the member was last seen making progress, or keeping up. A learner without progress is stalled.
   */
  readonly progressAtMs: number;
  /** How the member has fared since it last kept up; missing while it does, or waits for its snapshot. */
  readonly behind?:
    | {
        /** When it last made progress that cannot be taken back. `progressAtMs` returns to this after a setback. */
        readonly gainedAtMs: number;
        /** When it last stored entries; null if it has not. */
        readonly storedAtMs: number | null;
        readonly failedSnapshots: number;
        /** Its lag at intervals, oldest first. */
        readonly lags: readonly { readonly atMs: number; readonly lag: number }[];
      }
    | undefined;
  /** How long the last finished catch-up round took; null before the first one. */
  readonly lastRoundMs: number | null;
  /** How long the last two rounds took in which the member was close and stored entries. Idle rounds show no pace. */
  readonly writeRoundsMs?: readonly number[];
  /** Since when the member has been slow without a break; null or missing if it is not slow. */
  readonly slowSinceMs?: number | null;
  /** How long the member had been slow when it was last seen to lack entries. So it does not grow without writes. */
  readonly slowForMs?: number;
  /** The present round ends when `match` reaches this index. */
  readonly roundTarget: number;
  readonly roundStartedAtMs: number;
  /** The member's position when the current phase of catching up began; the baseline of `estimateCatchUpMs`. */
  readonly catchUp: CatchUpStart;
  /** The match and the snapshot bytes at the last observation. */
  readonly match: number;
  readonly snapshotSentBytes: number;
}

/** The first of an unbroken run of observations of a member that is behind, in one replication state. */
export interface CatchUpStart {
  readonly replication: ReplicationState;
  readonly sinceMs: number;
  /** The member's lag at `sinceMs`, in entries. */
  readonly lag: number;
  /** The snapshot bytes that had been sent at `sinceMs`. */
  readonly sentBytes: number;
}

/** One observation of a member. */
export interface MemberObservation {
  readonly answers: boolean;
  readonly replication: ReplicationState;
  readonly match: number;
  /** The size of the entries that the member lacks. Without it, progress is measured in entries. */
  readonly lagBytes?: number | undefined;
  readonly snapshot?: SnapshotProgress | null;
  /** How many of the member's snapshots have failed since the last one succeeded. */
  readonly failedSnapshots?: number;
  /** The member whose snapshot must end before this one's begins; 0 or missing for none. */
  readonly waitsForId?: number;
  /** Whether the member is a voter that stores entries much later than the quorum does. */
  readonly isSlow?: boolean;
  /**
   * Whether the member shut down cleanly, or may have. Such an outage does not count toward flapping, and by default no
   * standby is activated for it before `failoverAfterMs`.
   */
  readonly hasStopped?: boolean;
}

export interface TrackContext {
  /** The last index of the leader's log. */
  readonly lastIndex: number;
  readonly promoteMaxLag: number;
  readonly stabilizationTimeMs: number;
  /** The time over which a lag must shrink. Default: that of the policy, five minutes. */
  readonly learnerStallMs?: number;
}

/** Returns a member's health after one more observation; `previous` is undefined at the first one. */
export function trackMember(
  previous: MemberHealth | undefined,
  observation: MemberObservation,
  context: TrackContext,
  nowMs: number,
): MemberHealth {
  const answersSinceMs = observation.answers ? (previous?.answersSinceMs ?? nowMs) : null;
  const close = isClose(observation, context);
  const round = trackRound(previous, observation, context.lastIndex, nowMs);
  // A few entries may be large, so a member that is close may still fall behind.
  const roundMs = Math.max(round.lastRoundMs ?? 0, nowMs - round.roundStartedAtMs);
  const keepsUp = close && (roundMs <= KEEPS_UP_MS || observation.match >= context.lastIndex);
  const isQueued = observation.answers && (observation.waitsForId ?? 0) !== 0;
  return {
    lookedAtMs: nowMs,
    answersSinceMs,
    quietSinceMs: observation.answers ? null : (previous?.quietSinceMs ?? nowMs),
    silentSinceMs: trackSilence(previous, answersSinceMs, context.stabilizationTimeMs, nowMs),
    ...(!observation.answers && (observation.hasStopped || previous?.hasStopped) && { hasStopped: true }),
    falls: trackFalls(previous, observation, nowMs),
    closeSinceMs: close ? (previous?.closeSinceMs ?? nowMs) : null,
    ...(previous === undefined || keepsUp || isQueued
      ? { progressAtMs: nowMs }
      : trackProgress(previous, observation, context, nowMs)),
    ...round,
    writeRoundsMs: trackWriteRounds(previous, observation, nowMs),
    ...trackSlowness(previous, observation, context.lastIndex, nowMs),
    catchUp: trackCatchUp(previous, observation, context, nowMs),
    match: observation.match,
    snapshotSentBytes: observation.snapshot?.sentBytes ?? 0,
  };
}

function isClose(observation: MemberObservation, context: TrackContext): boolean {
  const lag = context.lastIndex - observation.match;
  return observation.answers && observation.replication === 'replicate' && lag <= context.promoteMaxLag;
}

function trackSilence(
  previous: MemberHealth | undefined,
  answersSinceMs: number | null,
  stabilizationTimeMs: number,
  nowMs: number,
): number | null {
  const before = previous?.silentSinceMs ?? null;
  if (answersSinceMs === null) return before ?? nowMs;
  return nowMs - answersSinceMs >= stabilizationTimeMs ? null : before;
}

function trackFalls(
  previous: MemberHealth | undefined,
  { answers, hasStopped }: MemberObservation,
  nowMs: number,
): readonly number[] {
  if (previous === undefined) return [];
  const fell = previous.answersSinceMs !== null && !answers && !hasStopped;
  return fell ? [...previous.falls, nowMs].slice(-FALLS_KEPT) : previous.falls;
}

function trackRound(
  previous: MemberHealth | undefined,
  observation: MemberObservation,
  lastIndex: number,
  nowMs: number,
): Pick<MemberHealth, 'lastRoundMs' | 'roundTarget' | 'roundStartedAtMs'> {
  if (previous === undefined || !observation.answers) {
    // The rounds before a silence say nothing about the present pace.
    return { lastRoundMs: null, roundTarget: lastIndex, roundStartedAtMs: nowMs };
  }
  const { lastRoundMs, roundTarget, roundStartedAtMs } = previous;
  if (observation.match < roundTarget) return { lastRoundMs, roundTarget, roundStartedAtMs };
  return { lastRoundMs: nowMs - roundStartedAtMs, roundTarget: lastIndex, roundStartedAtMs: nowMs };
}

function trackWriteRounds(
  previous: MemberHealth | undefined,
  { answers, match }: MemberObservation,
  nowMs: number,
): readonly number[] {
  if (previous === undefined || !answers) return [];
  const { writeRoundsMs = [], closeSinceMs, roundStartedAtMs, roundTarget } = previous;
  const wasClose = closeSinceMs !== null && closeSinceMs <= roundStartedAtMs;
  const endsRound = match > previous.match && match >= roundTarget;
  // Two are kept, since the last round of a burst may begin when its entries are nearly stored.
  return wasClose && endsRound ? [...writeRoundsMs.slice(-1), nowMs - roundStartedAtMs] : writeRoundsMs;
}

function trackSlowness(
  previous: MemberHealth | undefined,
  { isSlow, match }: MemberObservation,
  lastIndex: number,
  nowMs: number,
): Pick<MemberHealth, 'slowSinceMs' | 'slowForMs'> {
  if (!isSlow) return { slowSinceMs: null, slowForMs: 0 };
  const slowSinceMs = previous?.slowSinceMs ?? nowMs;
  return { slowSinceMs, slowForMs: match < lastIndex ? nowMs - slowSinceMs : (previous?.slowForMs ?? 0) };
}

function trackCatchUp(
  previous: MemberHealth | undefined,
  observation: MemberObservation,
  context: TrackContext,
  nowMs: number,
): CatchUpStart {
  const { replication } = observation;
  // A silence, or a time when it was close, ends one catch-up; an estimate must not span two.
  const same = previous?.catchUp.replication === replication && observation.answers && !isClose(observation, context);
  if (previous !== undefined && same) return previous.catchUp;
  const lag = Math.max(0, context.lastIndex - observation.match);
  return { replication, sinceMs: nowMs, lag, sentBytes: observation.snapshot?.sentBytes ?? 0 };
}
