/** The faults that a member finds in itself, as the numbers that its node reports to the leader. */
import type { MemberFault } from '@understudy/membership';
import type { PeerProgress } from '@understudy/raft-node';

export type DiskFault = Extract<MemberFault, `disk-${string}`>;
export type OwnFault = DiskFault | 'vote-lost';

// The position in this list is the number on the wire: only ever append to it.
const FAULTS = [null, 'disk-stalled', 'disk-full', 'disk-failed', 'vote-lost'] as const;

/** A client's request has timed out by then, so a disk that needs longer for one write is of no use. */
const MIN_STALL_MS = 5000;
const STALL_ELECTION_TIMEOUTS = 5;

/** How long a write may take before the disk counts as hung. */
export function stallLimitMs(electionTimeoutMs: number): number {
  return Math.max(MIN_STALL_MS, STALL_ELECTION_TIMEOUTS * electionTimeoutMs);
}

/**
 * Whether a member lags by more than the time of a commit explains. Equal disks that sync out of step are up to one
 * sync apart, and a commit takes at least one.
 */
export function isFarBehind(behindMs: number, commitMs: number): boolean {
  return behindMs > 2 * commitMs;
}

export function faultNumber(fault: OwnFault | null): number {
  return FAULTS.indexOf(fault);
}

/** Unknown fault codes, as from a later release, count as `disk-failed`. */
export function ownFault({ fault = 0 }: { readonly fault?: number }): OwnFault | null {
  return fault < FAULTS.length ? (FAULTS[fault] ?? null) : 'disk-failed';
}

/**
 * What the member reports, or else what the leader sees of it: a member that gets heartbeats but too few entries
 * reports nothing. A learner may get none for long, since its rate is limited.
 */
export function peerFault(peer: PeerProgress, electionTimeoutMs: number): MemberFault | null {
  const { isLearner, unacknowledgedMs, peakBehindMs, notGainingMs } = peer;
  const limitMs = stallLimitMs(electionTimeoutMs);
  const isStuck = !isLearner && (unacknowledgedMs > limitMs || (peakBehindMs > limitMs && notGainingMs > limitMs));
  return ownFault(peer) ?? (isStuck ? 'not-acknowledging' : null);
}
