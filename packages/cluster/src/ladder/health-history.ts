/**
 * The health of all members, from observation to observation. A new leader continues from the record that its
 * predecessor wrote to the log. Changes are written to the log again, but so rarely that the cost does not matter.
 */

import {
  isTrackNews,
  type MemberFault,
  type MemberHealth,
  type MemberObservation,
  type Policy,
  restoreTrack,
  saveTrack,
  type TrackContext,
  trackMember,
} from '@understudy/membership';
import { paceOf, staysSlow } from '@understudy/membership/internal';
import type { Silence } from '../records/ladder-requests.js';

/** Ages need no update, but if the leader fails, what it has not written to the log is lost. */
const RECORD_INTERVAL_MS = 60_000;
const MIN_RECORD_GAP_MS = 2_000;
/**
 * A share of the election timeout: how long a new leader waits for the first answers, which take no longer than a round
 * trip.
 */
const SETTLING = 0.2;

/** Fields that are times: a change counts only if one is set or cleared. */
const MOMENTS = ['answersSinceMs', 'quietSinceMs', 'silentSinceMs', 'closeSinceMs', 'lastRoundMs'] as const;

export interface Observation extends MemberObservation {
  readonly id: number;
  /** The time since the member last answered; null if it never answered this leader. */
  readonly silentMs: number | null;
  /** It lost entries, and counts in no quorum until it has them again. */
  readonly recovering: boolean;
  readonly fault?: MemberFault | null;
  readonly slowByMs?: number;
}

type ObservationContext = TrackContext & Pick<Policy, 'failoverAfterMs'>;

export class HealthHistory {
  readonly #electionTimeoutMs: number;
  readonly #tracks = new Map<number, MemberHealth>();
  /** Why each member that answered did not count at the last observation. */
  readonly #troubles = new Map<number, MemberFault | 'recovering' | 'slow'>();
  /** The record in the log, on this process's clock. */
  readonly #saved = new Map<number, MemberHealth>();
  #recordedAtMs = Number.NEGATIVE_INFINITY;
  #begunAtMs = Number.NEGATIVE_INFINITY;
  #hasObserved = false;
  #restored: readonly Silence[] = [];

  constructor(electionTimeoutMs: number) {
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  get(id: number): MemberHealth | undefined {
    return this.#tracks.get(id);
  }

  /** This member begins to lead: its earlier observations are outdated, and the members have not had time to answer. */
  restart(nowMs: number): void {
    this.#begunAtMs = nowMs;
    this.#hasObserved = false;
    this.#tracks.clear();
    this.#recordedAtMs = Number.NEGATIVE_INFINITY;
    for (const [id, track] of this.#saved) this.#tracks.set(id, track);
  }

  /**
   * Reads the recorded outages from the log. The same record again is ignored, since its ages belong to the earlier
   * time.
   */
  restore(silences: readonly Silence[], appliedAtMs: number): void {
    if (silences === this.#restored) return;
    this.#restored = silences;
    this.#saved.clear();
    for (const { id, ...record } of silences) this.#saved.set(id, restoreTrack(record, appliedAtMs));
  }

  /**
   * True after the first observation as the leader: until then, a member without an answer does not count as
   * unreachable.
   */
  get hasObserved(): boolean {
    return this.#hasObserved;
  }

  /**
   * Adds one observation of all members. Returns true if one of them has changed in a way that a plan may depend on.
   * Does nothing too soon after `restart`; a member that has not answered at the first observation was unreachable from
   * the beginning.
   */
  observe(observations: readonly Observation[], context: ObservationContext, nowMs: number): boolean {
    const leadsForMs = nowMs - this.#begunAtMs;
    if (leadsForMs < SETTLING * this.#electionTimeoutMs) return false;
    const unheardMs = this.#hasObserved || !Number.isFinite(leadsForMs) ? null : leadsForMs;
    this.#hasObserved = true;
    let changed = observations.length !== this.#tracks.size;
    const seen = new Set(observations.map(({ id }) => id));
    for (const id of this.#tracks.keys()) if (!seen.has(id)) this.#tracks.delete(id);
    for (const observation of observations) {
      const { id, silentMs, recovering, fault, slowByMs } = observation;
      const trouble = fault ?? (recovering ? 'recovering' : slowByMs ? 'slow' : undefined);
      const before = this.#tracks.get(id);
      // Only a leader gets answers, so an older one is from an earlier term, and does not date the outage.
      const heardMs = silentMs === null ? unheardMs : Math.min(silentMs, leadsForMs + 2 * this.#electionTimeoutMs);
      const after = sinceHeard(trackMember(before, observation, context, nowMs), heardMs, nowMs);
      changed ||= before === undefined || this.#differ(before, after, context) || this.#troubles.get(id) !== trouble;
      if (trouble === undefined) this.#troubles.delete(id);
      else this.#troubles.set(id, trouble);
      this.#tracks.set(id, after);
    }
    return changed;
  }

  /** The record to write to the log now; null if there is none, or if it is too early. */
  takeRecord(nowMs: number): Silence[] | null {
    if (nowMs - this.#recordedAtMs < MIN_RECORD_GAP_MS) return null;
    const due = nowMs - this.#recordedAtMs >= RECORD_INTERVAL_MS;
    let hasChanged = [...this.#saved.keys()].some((id) => !this.#tracks.has(id));
    for (const [id, track] of this.#tracks) {
      hasChanged ||= isTrackNews(this.#saved.get(id), track) || (due && track.silentSinceMs !== null);
    }
    if (!hasChanged) return null;
    this.#recordedAtMs = nowMs;
    const withOutages = [...this.#tracks].filter(([, track]) => track.silentSinceMs !== null || track.falls.length > 0);
    return withOutages.map(([id, track]) => ({ id, ...saveTrack(track, nowMs) }));
  }

  /** Whether more than time has changed. A duration counts only if it has crossed a limit. */
  #differ(before: MemberHealth, after: MemberHealth, context: ObservationContext): boolean {
    const isSlow = ({ lastRoundMs }: MemberHealth): boolean => (lastRoundMs ?? 0) > this.#electionTimeoutMs;
    const isStalled = ({ lookedAtMs, progressAtMs }: MemberHealth): boolean =>
      lookedAtMs - progressAtMs >= (context.learnerStallMs ?? Number.POSITIVE_INFINITY);
    return (
      MOMENTS.some((name) => (before[name] === null) !== (after[name] === null)) ||
      before.catchUp.replication !== after.catchUp.replication ||
      staysSlow(before, context) !== staysSlow(after, context) ||
      paceOf(before, this.#electionTimeoutMs) !== paceOf(after, this.#electionTimeoutMs) ||
      isSlow(before) !== isSlow(after) ||
      after.progressAtMs < before.progressAtMs ||
      isStalled(before) !== isStalled(after)
    );
  }
}

/**
 * An outage that this observation found began with the member's last message. The first observation of a leader may
 * find one too, of a member that sent a message just before and none since: that is an outage, but does not count as
 * flapping.
 */
function sinceHeard(track: MemberHealth, silentMs: number | null, nowMs: number): MemberHealth {
  if (track.quietSinceMs !== nowMs || silentMs === null) return track;
  const heardAtMs = nowMs - silentMs;
  const silentSinceMs = track.silentSinceMs === nowMs ? heardAtMs : track.silentSinceMs;
  const falls = track.falls.at(-1) === nowMs ? track.falls.with(-1, heardAtMs) : track.falls;
  return { ...track, quietSinceMs: heardAtMs, silentSinceMs, falls };
}
