/** understudy.v1.Departure: a member hands over its vote and goes. */

import type { Automation } from '@understudy/cluster/internal/ladder';
import { Leadership } from '@understudy/cluster/internal/machine';
import {
  type CancelLeaveRequest,
  type CancelLeaveResponse,
  DepartureService,
  type LeaveRequest,
  type LeaveResponse,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';
import { inOurWords, invalid } from './ladder-service.js';

export type LeaveCall = (request: LeaveRequest, call: Call) => Promise<LeaveResponse>;

export const DEFAULT_LEAVE_MS = 60_000;
export const MAX_LEAVE_TIMEOUT_MS = 86_400_000;
const NO_REQUEST = 'the request was withdrawn or has expired, or the member has restarted';

export function addDepartureService(
  table: ServiceTableBuilder,
  member: Member,
  leader: LeaderCalls,
  departures: Automation['departures'],
): void {
  const method = DepartureService.methods.leave;
  const answer: LeaveCall = async (request, call) => {
    const timeoutMs = request.timeoutMs || DEFAULT_LEAVE_MS;
    if (timeoutMs > MAX_LEAVE_TIMEOUT_MS) throw invalid(`timeout_ms is ${timeoutMs}, and must be at most a day`);
    if (request.onlyAsks && departures.isStaying(request.id))
      return { header: member.header(), left: false, waitsFor: NO_REQUEST, stays: true };
    const waitsFor = await inOurWords(() => departures.leave({ ...request, timeoutMs }, call));
    return { header: member.header(), left: waitsFor === null, waitsFor: waitsFor ?? '' };
  };
  table.add(method, leader.add(method, new Leadership(member).before(answer), { idempotent: true }));

  const { cancelLeave } = DepartureService.methods;
  const cancel = async ({ id }: CancelLeaveRequest, call: Call): Promise<CancelLeaveResponse> => {
    const stays = await inOurWords(() => departures.cancel(id, call));
    return { header: member.header(), left: !stays };
  };
  table.add(cancelLeave, leader.add(cancelLeave, new Leadership(member).before(cancel), { idempotent: true }));
}
