/**
 * Executes one planned action. The leader proposes it only if a quorum has just confirmed its leadership, if term and
 * configuration are still those of the plan, if no operator has given a command since, if the learners to promote are
 * still in sync, and if the future voters have just answered. All of this is checked in the turn that proposes.
 */

import assert from 'node:assert';
import { setTimeout } from 'node:timers/promises';
import type { Action, CheckResult, RaisedAlarm } from '@understudy/membership';
import type { PeerProgress } from '@understudy/raft-node';
import type { LocalMember } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import { formatId } from '../records/member-id.js';
import type { StandbyRegistry } from '../registry/standby-registry.js';
import type { ActionOutcome } from './decision-log.js';
import { ActionDropped, plannedChange, SYSTEM_ID_AND_CLOCK } from './planned-change.js';
import { RollCall } from './roll-call.js';

export interface ExecuteActionDeps {
  readonly member: LocalMember;
  readonly alarms: Alarms;
  readonly standbys: StandbyRegistry;
  /** `AutomationTable.commands` when the action was planned. */
  readonly commands: number;
  /** The members that answered in the view of the plan. */
  readonly answering: ReadonlySet<number>;
  /** Whether an operator's command is between its entries. */
  readonly isSuspended?: () => boolean;
  /** Validates a learner as it is now: the log may have grown by any amount since the plan. */
  readonly checkPromote?: (id: number) => CheckResult;
}

export interface ActionResult {
  readonly outcome: ActionOutcome;
  /** The action was dropped without an error: a new plan may be made at once. */
  readonly moved: boolean;
  readonly detail: string;
  /** The index of the resulting configuration; 0 if it did not change. */
  readonly configIndex: number;
}

/** Rejects only if the planner has broken an invariant; nothing is proposed then. */
export async function executeAction(deps: ExecuteActionDeps, action: Action): Promise<ActionResult> {
  const { node, config } = deps.member;
  try {
    // Asks a quorum: a leader that was cut off notices it here.
    await node.readBarrier({ timeoutMs: config.electionTimeoutMs });
  } catch (error) {
    return notDone('dropped', `no quorum answers: ${(error as Error).message}`);
  }
  if (action.type === 'remove') await untilFollowing(deps.member, action.memberIds);
  const unconfirmed = await whyUnconfirmed(deps, action);
  const outdated = whyOutdated(deps, action);
  if (outdated !== null) return notDone('dropped', outdated, true);
  if (unconfirmed !== null) return notDone('dropped', unconfirmed);
  assertRoles(deps.member, action);
  try {
    const configIndex = await run(deps, action);
    return { outcome: 'done', moved: false, detail: '', configIndex };
  } catch (error) {
    const { code, outcome } = error as { code?: string; outcome?: 'not-applied' | 'unknown' };
    // An operator's change came first; the next plan takes it into account.
    if (code === 'conf-change-pending') return notDone('dropped', (error as Error).message, true);
    return notDone(outcome === 'not-applied' ? 'refused' : 'failed', (error as Error).message);
  }
}

function notDone(outcome: ActionOutcome, detail: string, moved = false): ActionResult {
  return { outcome, moved, detail, configIndex: 0 };
}

/**
 * A removed member learns of its removal through its log, and then answers the requests that it forwarded. So it should
 * follow the log closely before it is removed. The leader does not wait for a member that does not answer, or does not
 * catch up soon.
 */
async function untilFollowing({ node, config }: LocalMember, ids: readonly number[]): Promise<void> {
  const { electionTimeoutMs, heartbeatIntervalMs } = config;
  const untilMs = performance.now() + electionTimeoutMs;
  const { lastIndex } = node.status();
  const isBehind = ({ id, answeredMs, state, match }: PeerProgress): boolean => {
    const answers = answeredMs !== null && answeredMs <= electionTimeoutMs;
    return ids.includes(id) && answers && (state !== 'replicate' || match < lastIndex);
  };
  while (node.status().peers.some(isBehind) && performance.now() < untilMs) await setTimeout(heartbeatIntervalMs);
}

/** The voters after the action; null if it does not change them. */
function votersAfter({ node }: LocalMember, action: Action): number[] | null {
  const { voters } = node.status().confState;
  const staying = voters.filter((id) => !demotedOrRemovedBy(action).includes(id));
  const promoted = promotedBy(action);
  return staying.length === voters.length && promoted.length === 0 ? null : [...staying, ...promoted];
}

/**
 * The plan counts a member that failed within the last election timeout. So a quorum of the future voters must answer
 * now. The action is also dropped if one of them turns out to be down, since the plan's failure tolerance was wrong then.
 */
async function whyUnconfirmed({ member, answering }: ExecuteActionDeps, action: Action): Promise<string | null> {
  const voters = votersAfter(member, action);
  if (voters === null) return null;
  const counted = voters.filter((id) => answering.has(id));
  const rollCall = new RollCall(member);
  await rollCall.until(() => rollCall.whyNoQuorum(voters) === null && !counted.some((id) => rollCall.isAwaited(id)));
  const down = counted.find((id) => !rollCall.hasAnswered(id) && !rollCall.isAwaited(id));
  if (down !== undefined) return `${nameById(member.state, down)} no longer answers`;
  return rollCall.whyNoQuorum(voters);
}

function whyOutdated(deps: ExecuteActionDeps, action: Action): string | null {
  const { member, standbys, commands, isSuspended, checkPromote } = deps;
  const { term, configIndex } = action;
  const { node, state } = member;
  const status = node.status();
  if (!node.isLeader) return 'this member is no longer the leader';
  if (status.term !== term) return `planned in term ${term}, and it is term ${status.term}`;
  if (status.confIndex !== configIndex) {
    return `planned for the configuration of index ${configIndex}, and it is that of ${status.confIndex}`;
  }
  if (state.ladder.commands !== commands) return 'an operator has changed the policy or a drain since it was planned';
  if (isSuspended?.()) return "an operator's command is under way";
  if (action.type === 'activate') {
    const standby = standbys.views(performance.now()).find((one) => one.registrationId === action.registrationId);
    if (standby?.untrusted !== undefined) return 'the standby is not trusted';
  }
  for (const id of promotedBy(action)) {
    const check = checkPromote?.(id);
    if (check?.ok === false) return check.text;
  }
  return null;
}

/** The term and the configuration are still those of the plan, so only a wrong plan can break these. */
function assertRoles({ id: leaderId, node }: LocalMember, action: Action): void {
  const assertIn = (role: 'voters' | 'learners', id: number): void => {
    const ids = node.status().confState[role];
    assert(ids.includes(id), `${action.text}: member ${formatId(id)} is not among the ${role} ${ids.map(formatId)}`);
  };
  for (const id of promotedBy(action)) assertIn('learners', id);
  if (action.type === 'swap') assertIn('voters', action.demoteId);
  assert(
    !demotedOrRemovedBy(action).includes(leaderId),
    `${action.text}: the leader ${formatId(leaderId)} must hand over first`,
  );
}

function demotedOrRemovedBy(action: Action): readonly number[] {
  if (action.type === 'swap') return [action.demoteId];
  return action.type === 'remove' ? action.memberIds : [];
}

function promotedBy(action: Action): readonly number[] {
  if (action.type === 'swap') return [action.promoteId];
  return action.type === 'promote' ? action.memberIds : [];
}

async function run(deps: ExecuteActionDeps, action: Action): Promise<number> {
  const { member, alarms } = deps;
  const { node } = member;
  switch (action.type) {
    case 'promote':
    case 'swap':
    case 'remove':
    case 'activate':
      await node.changeMembership(plannedChange(action, member.state, SYSTEM_ID_AND_CLOCK));
      return node.status().confIndex;
    case 'reserve': {
      const { registrationId, purpose, forMemberId, term } = action;
      await deps.standbys.reserve({ registrationId, token: SYSTEM_ID_AND_CLOCK.newId(), term, purpose, forMemberId });
      return 0;
    }
    case 'release':
      await deps.standbys.release(action.registrationId, action.token);
      return 0;
    case 'forget':
      await deps.standbys.forget(action.registrationIds);
      return 0;
    case 'transfer-leadership':
      await node.transferLeadership(action.toId);
      return 0;
    case 'alarm':
      alarms.set({ alarm: action.alarm, memberId: action.memberId }, action.raised);
      return 0;
    case 'fix-active-size':
      await setActiveSize(member, action.size);
      return 0;
  }
}

/** Records a size that no operator has set. Rejects if another change of the policy comes first. */
async function setActiveSize(member: LocalMember, size: number): Promise<void> {
  const { policyVersion } = member.state.ladder;
  const set = { activeSize: size, activeSizeBy: 'automation' };
  const outcome = await member.changeTable('setPolicy', { version: policyVersion, set, reset: [] });
  if (!outcome.ok) throw new ActionDropped(`the policy has changed since: ${outcome.reason}`);
}

/** The alarms of the automatic membership that this leader has raised and that are still active. */
export class Alarms {
  readonly #raised = new Map<string, RaisedAlarm>();

  get list(): RaisedAlarm[] {
    return [...this.#raised.values()];
  }

  set(alarm: RaisedAlarm, raised: boolean): void {
    const key = `${alarm.alarm} ${alarm.memberId}`;
    if (raised) this.#raised.set(key, alarm);
    else this.#raised.delete(key);
  }

  /** This member no longer leads: its successor makes its own observations. */
  clear(): void {
    this.#raised.clear();
  }
}
