/** The requests that only the leader can answer. */

import {
  type ClusterView,
  checkRollout,
  failureTolerance,
  plan,
  type RolloutQuestion,
  type StandbyView,
} from '@understudy/membership';
import type { Automation } from '../ladder/automation.js';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { ClusterError, invalidArgument, unknownMember } from '../runtime/errors.js';
import { checkedPolicy } from './options.js';
import type { Explanation, MachineInfo, ReplicaPolicy } from './replica.js';
import type { StateChecks } from './state-checks.js';
import type { Versions } from './versions.js';

export type LeaderRequest =
  | { readonly kind: 'list' | 'explain' }
  | { readonly kind: 'add-learner' | 'promote' | 'remove'; readonly url: string }
  /** 0.2.0 sends `set-spares` if the settings have `spareLearners`. */
  | { readonly kind: 'set-policy' | 'set-spares'; readonly settings: ReplicaPolicy }
  | { readonly kind: 'rollout'; readonly question: RolloutQuestion }
  | { readonly kind: 'leave'; readonly id: number; readonly withinMs: number }
  /** A leader of 0.2.0 refuses it. */
  | { readonly kind: 'cancel-leave'; readonly id: number };

export interface Leader {
  readonly member: LocalMember;
  readonly automation: Automation;
  /** See `freshView`. Rejects if this member no longer leads. */
  readonly freshView: () => Promise<ClusterView>;
  readonly checks: StateChecks;
  readonly versions: Versions;
}

/** The caller has confirmed that this member leads. */
export async function answerAsLeader(leader: Leader, request: LeaderRequest, limit: TimeLimit): Promise<unknown> {
  const { member, automation } = leader;
  const { executor, commands, changes, departures, policy } = automation;
  switch (request.kind) {
    case 'list':
      return listMachines(executor.view());
    case 'explain':
      return explain(leader, await leader.freshView());
    case 'rollout':
      return whyNoVoterMayStop(leader, await leader.freshView(), request.question);
    case 'add-learner':
      return commands.add({ role: 'learner', peerUrls: [request.url] }, limit);
    case 'promote':
      await commands.promote(idAt(member, request.url), limit);
      return undefined;
    case 'remove':
      return commands.remove(idAt(member, request.url), limit);
    case 'set-spares':
    case 'set-policy': {
      const { activeSizeBy: _by, ...present } = policy.settings;
      checkedPolicy({ ...present, ...request.settings }, member.config);
      const change = await changes.setValues(request.settings, limit);
      if (!change.ok) throw invalidArgument('policy', change.text);
      return undefined;
    }
    case 'leave':
      return departures.leave({ id: request.id, timeoutMs: request.withinMs, stops: false }, limit);
    case 'cancel-leave':
      return departures.cancel(request.id, limit);
    default:
      throw new ClusterError('refused', 'the leader runs an earlier release, which does not know this request');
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

function whyNoVoterMayStop(
  { automation, checks }: Leader,
  view: ClusterView,
  question: RolloutQuestion,
): string | null {
  const difference = checks.difference();
  if (difference?.isCertain) return `no voter may stop yet: ${difference.text}`;
  const harm = checks.whyRestartHarms(view.members.flatMap(({ id, answers }) => (answers ? id : [])));
  if (harm !== null) return `no voter may stop yet: ${harm}`;
  // The check lets a leader through so that it gets clients, which says nothing about stopping a voter.
  const asked = question.memberId === view.leaderId ? { ...question, memberId: 0 } : question;
  const check = checkRollout(view, asked, automation.policy.policy, performance.now());
  return check.ok ? null : check.text;
}

function explain(
  { automation: { executor, policy, version }, checks, versions }: Leader,
  view: ClusterView,
): Explanation {
  const difference = checks.difference();
  return {
    failureTolerance: failureTolerance(view),
    plan: [
      ...plan(view, policy.policy, performance.now()).explain,
      ...(difference ? [difference.text] : []),
      ...checks.warnings(),
      ...checks.rounds.explain(),
      ...versions.explain(),
      ...version.explain(),
    ],
    decisions: executor.decisions
      .list()
      .map(({ text, outcome, detail }) => (outcome === 'done' ? text : `${text} (${outcome}: ${detail})`)),
  };
}
