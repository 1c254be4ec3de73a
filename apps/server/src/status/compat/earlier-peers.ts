/** Peers of earlier releases: they lack the observer's methods, and send parts of their status only as text. */
import { type Problem, parseEarlierStatus, problemOf, rankProblems } from '@understudy/membership';
import {
  type ClusterStatusResponse,
  etcdErrors,
  type LadderMember,
  PlannedAction,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';
import { storeAlarms } from '../../member/health/problems.js';
import { isAlarm } from '../state/alarms.js';

/** The peer has answered that it does not know the method. */
export function isOfEarlierRelease(error: unknown): boolean {
  return error instanceof RpcError && error.text === etcdErrors.notCapable.text;
}

export function explainMissingWhatIf(error: unknown): never {
  if (!isOfEarlierRelease(error)) throw error;
  const text = 'understudy: the leader runs an earlier release, which cannot simulate its plan';
  throw new RpcError(StatusCode.FAILED_PRECONDITION, text, { outcome: 'not-applied' });
}

/** Adds the fields that a leader of an earlier release does not send. */
export function withTypedFields(status: ClusterStatusResponse, state: ReplicatedState): ClusterStatusResponse {
  if (status.problems !== undefined) return status;
  const { problems, pausedActions } = parseEarlierStatus(status);
  const alarms = [...storeAlarms(state), ...status.members.flatMap(memberAlarms)];
  const down = status.members.filter(({ started, answers, fault }) => started && !answers && !fault);
  return {
    ...status,
    problems: { items: rankProblems([...alarms, ...problems, ...down.map((one) => problemOf('unreachable', one))]) },
    pausedActions: { items: pausedActions.map((text) => PlannedAction.create({ text })) },
  };
}

/** A leader of an earlier release reports the alarms of the automation only with each member. */
function memberAlarms(member: LadderMember): Problem[] {
  return (member.alarms?.split(',') ?? []).filter(isAlarm).map((code) => problemOf(code, member));
}
