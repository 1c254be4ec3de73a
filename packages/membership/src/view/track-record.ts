/**
 * The part of a member's health that outlives its leader. The server replicates it, so that a new leader goes on
 * counting a down-time instead of starting again. It holds ages instead of moments, since clocks of two machines
 * differ. Each member notes on its own clock when it applied the record, and restores the health from that moment.
 */
import type { MemberHealth } from './member-health.js';

export interface TrackRecord {
  /** How long the member had been unreachable without interruption, in milliseconds; null if it answered. */
  readonly quietForMs: number | null;
  /** The length of the member's down-time (see `MemberHealth.silentSinceMs`); null if it had none. */
  readonly silentForMs: number | null;
  /** How long ago each outage began, the oldest first. */
  readonly fallsAgoMs: readonly number[];
}

export function saveTrack(track: MemberHealth, nowMs: number): TrackRecord {
  const age = (sinceMs: number | null): number | null => (sinceMs === null ? null : Math.max(0, nowMs - sinceMs));
  return {
    quietForMs: age(track.quietSinceMs),
    silentForMs: age(track.silentSinceMs),
    fallsAgoMs: track.falls.map((fallMs) => Math.max(0, nowMs - fallMs)),
  };
}

/**
 * Restores a member's health from a replicated record. `appliedAtMs` is when this member applied the record, on the
 * same clock as all other times here.
 */
export function restoreTrack(record: TrackRecord, appliedAtMs: number): MemberHealth {
  const since = (forMs: number | null): number | null => (forMs === null ? null : appliedAtMs - forMs);
  return {
    lookedAtMs: appliedAtMs,
    answersSinceMs: null,
    quietSinceMs: since(record.quietForMs),
    silentSinceMs: since(record.silentForMs),
    falls: record.fallsAgoMs.map((agoMs) => appliedAtMs - agoMs),
    closeSinceMs: null,
    progressAtMs: appliedAtMs,
    lastRoundMs: null,
    roundTarget: 0,
    roundStartedAtMs: appliedAtMs,
    catchUp: { replication: 'probe', sinceMs: appliedAtMs, lag: 0, sentBytes: 0 },
    match: 0,
    snapshotSentBytes: 0,
  };
}

/**
 * Whether `track` must be replicated because an outage or a down-time began or ended since `saved`. Elapsed time alone
 * needs no new record.
 */
export function isTrackNews(saved: MemberHealth | undefined, track: MemberHealth): boolean {
  if (saved === undefined) return track.silentSinceMs !== null;
  return (
    (saved.quietSinceMs === null) !== (track.quietSinceMs === null) ||
    (saved.silentSinceMs === null) !== (track.silentSinceMs === null) ||
    saved.falls.at(-1) !== track.falls.at(-1)
  );
}
