/** The requests that only the leader can answer. */

import {
  type ClusterView,
  failureTolerance,
  formatPolicySettings,
  type PolicySettings,
  type StandbyView,
} from '@understudy/membership';
import type { Automation } from '../ladder/automation.js';
import type { LadderExecutor } from '../ladder/executor.js';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { ClusterError, invalidArgument, unknownMember } from '../runtime/errors.js';
import { checkedPolicy } from './options.js';
import type { Explanation, MachineInfo } from './replica.js';

export type LeaderRequest =
  | { readonly kind: 'list' | 'explain' }
  | { readonly kind: 'add-learner' | 'promote' | 'remove'; readonly url: string }
  | { readonly kind: 'set-policy'; readonly settings: PolicySettings }
  | { readonly kind: 'leave'; readonly id: number; readonly withinMs: number };

/** The caller has confirmed that this member leads. */
export async function answerAsLeader(
  member: LocalMember,
  automation: Automation,
  request: LeaderRequest,
  limit: TimeLimit,
): Promise<unknown> {
  const { executor, commands, changes, departures, policy } = automation;
  switch (request.kind) {
    case 'list':
      return listMachines(executor.view());
    case 'explain':
      return explainPlan(executor);
    case 'add-learner':
      return commands.add({ role: 'learner', peerUrls: [request.url] }, limit);
    case 'promote': {
      const id = idAt(member, request.url);
      return commands.roleOf(id) === 'voter' ? undefined : commands.promote(id, limit);
    }
    case 'remove':
      return commands.remove(idAt(member, request.url), limit);
    case 'set-policy': {
      const { activeSizeBy: _by, ...present } = policy.settings;
      checkedPolicy({ ...present, ...request.settings }, member.config);
      const change = await changes.setPolicy(formatPolicySettings(request.settings), null, limit);
      if (!change.ok) throw invalidArgument('policy', change.text);
      return undefined;
    }
    case 'leave':
      return departures.leave({ id: request.id, timeoutMs: request.withinMs, stops: false }, limit);
    default:
      throw new ClusterError('refused', 'the release of the leader does not know this request');
  }
}

function idAt({ state }: LocalMember, url: string): number {
  const record = state.members.list().find(({ peerUrls }) => peerUrls.includes(url));
  if (record === undefined) throw unknownMember(url);
  return record.id;
}

function listMachines({ members, standbys, leaderId }: ClusterView): MachineInfo[] {
  const describe = ({ peerUrls: [url = ''], name, zone }: Pick<StandbyView, 'peerUrls' | 'name' | 'zone'>) => ({
    url,
    name,
    zone,
  });
  return [
    ...members.map(
      (one): MachineInfo => ({
        ...describe(one),
        role: one.role === 'voter' ? 'voter' : 'learner',
        isLeader: one.id === leaderId,
        isReachable: one.answers,
      }),
    ),
    ...standbys.map(
      (one): MachineInfo => ({ ...describe(one), role: 'standby', isLeader: false, isReachable: one.connected }),
    ),
  ].sort((one, other) => (one.url < other.url ? -1 : 1));
}

function explainPlan(executor: LadderExecutor): Explanation {
  return {
    failureTolerance: failureTolerance(executor.view()),
    plan: executor.plan().explain,
    decisions: executor.decisions
      .list()
      .map(({ text, outcome, detail }) => (outcome === 'done' ? text : `${text} (${outcome}: ${detail})`)),
  };
}
