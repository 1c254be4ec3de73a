/** What the replicated request that a member leaves means now: for the planner, and for the member itself. */
import type { Leaving } from '@understudy/membership';
import type { LeaveMark } from '../records/ladder-requests.js';
import type { MemberRecord } from '../records/member-record.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';

/** The request has not expired, and the member has not restarted since. */
export function isInForce(mark: LeaveMark, { life }: MemberRecord, epochMs: number): boolean {
  return epochMs < mark.untilMs && (life?.bootCount ?? 1) <= mark.bootCount;
}

/** `nowMs` is the same moment as `epochMs`, on the planner's clock. */
export function leavingOf(
  mark: LeaveMark | undefined,
  record: MemberRecord,
  nowMs: number,
  epochMs: number,
): Leaving | null {
  if (mark === undefined || !isInForce(mark, record, epochMs)) return null;
  return { waitsUntilMs: nowMs + (mark.sinceMs + mark.untilMs) / 2 - epochMs, stops: mark.stops };
}

/**
 * Returns a function that says whether this incarnation of the member is asked to leave, or was when it was removed.
 */
export function followOwnMark(state: MemberState, id: number, bootCount: number): () => boolean {
  let wasAsked = false;
  const isAsked = (): boolean => {
    // The removal deletes the mark.
    if (!hasLeft(id, state)) wasAsked = bootCount <= (state.ladder.leaveOf(id)?.bootCount ?? 0);
    return wasAsked;
  };
  state.on('ladder', isAsked);
  return isAsked;
}
