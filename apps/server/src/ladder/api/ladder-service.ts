/**
 * understudy.v1.Ladder: the leader's view, its plan and its past decisions, and an operator's commands. Refusals have
 * etcd's codes and our own texts, which name the reason.
 */

import { type NewMember, RefusedChange, type Registrar } from '@understudy/cluster/internal/ladder';
import { Leadership } from '@understudy/cluster/internal/machine';
import {
  type ClusterView,
  failureTolerance,
  type Plan,
  parseTriggers,
  quorumSize,
  zoneTolerance,
} from '@understudy/membership';
import { sizeChosenBy } from '@understudy/membership/internal';
import {
  AddedRole,
  type AddMemberRequest,
  type AddMemberResponse,
  type ClusterStatusResponse,
  type DrainRequest,
  type LadderMember,
  LadderService,
  type PlanRequest,
  type PlanResponse,
  type ReplaceMemberRequest,
  type ReplaceMemberResponse,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';
import type { Ladder } from '../ladder.js';
import { clusterSecurity } from './cluster-security.js';
import { canonicalPeerUrls, provisionalName, STATUS_BY_REASON } from './cluster-service.js';
import {
  type AddLadderMethod,
  actionMessage,
  ageOf,
  decisionMessage,
  holdMessage,
  holdOf,
  memberMessage,
  waitOf,
} from './ladder-messages.js';
import { addPolicyMethods } from './ladder-policy.js';
import { visibleProblems } from './ladder-problems.js';
import { addStandbyMethods, approvalProblems } from './standbys.js';

export function addLadderService(
  table: ServiceTableBuilder,
  member: Member,
  leader: LeaderCalls,
  ladder: Ladder,
  registrar: Registrar,
): void {
  const service = new LadderAnswers(member, ladder, registrar);
  const { methods } = LadderService;
  const leadership = new Leadership(member);
  /** The leader answers, whichever member receives the call. */
  const add: AddLadderMethod = (method, handler, idempotent = false) => {
    const confirmed: typeof handler = leadership.before((request, call) => inOurWords(() => handler(request, call)));
    table.add(method, leader.add(method, confirmed, { idempotent }));
  };
  add(methods.clusterStatus, async () => service.status(), true);
  add(methods.plan, async (request) => service.plan(request), true);
  add(methods.memberAdd, (request, call) => service.add(request, call));
  add(methods.memberPromote, ({ id }, call) => service.promote(id, call));
  add(methods.memberDemote, ({ id }, call) => service.demote(id, call));
  add(methods.memberReplace, (request, call) => service.replace(request, call));
  add(methods.drain, (request, call) => service.drain(request, call), true);
  addStandbyMethods(table, add, member, registrar, () => ladder.executor.view());
  addPolicyMethods(add, member, ladder);
}

class LadderAnswers {
  readonly #member: Member;
  readonly #ladder: Ladder;
  readonly #registrar: Registrar;
  readonly #successors: ReadonlyMap<number, number>;

  constructor(member: Member, ladder: Ladder, registrar: Registrar) {
    this.#registrar = registrar;
    this.#member = member;
    this.#ladder = ladder;
    this.#successors = followSuccessors(member);
  }

  status(): ClusterStatusResponse {
    const { executor, policy } = this.#ladder;
    const view = executor.view();
    const plan = executor.plan();
    const nowMs = performance.now();
    const voters = view.members.filter(({ role }) => role === 'voter');
    const prevented = policy.policy.paused ? executor.plan({ ...policy.policy, paused: false }).actions : undefined;
    const { activeSize } = policy.policy;
    return {
      header: this.#member.header(),
      leader: view.leaderId,
      term: view.term,
      configIndex: view.configIndex,
      configInFlight: view.configInFlight,
      voters: voters.length,
      answeringVoters: voters.filter(({ answers }) => answers).length,
      quorum: quorumSize(voters.length),
      slack: plan.slack,
      failureTolerance: failureTolerance(view),
      wantedVoters: activeSize === 'auto' ? undefined : activeSize,
      sizeChosenBy: sizeChosenBy(view, policy.policy),
      zones: { items: zoneTolerance(view) },
      linksAgeMs: ageOf(executor.inspector?.linksCheckedAtMs(view) ?? null),
      paused: policy.policy.paused,
      policyVersion: policy.version,
      lastIndex: view.lastIndex,
      members: this.#members(view, plan),
      actions: plan.actions.map((action) => actionMessage(action, view)),
      holds: plan.holds.map((hold) => holdMessage(hold, nowMs)),
      explain: [
        ...plan.explain,
        ...this.#member.unreachable(),
        ...approvalProblems(this.#registrar).map(({ text }) => text),
        ...this.#ladder.version.explain(),
      ],
      nextCheckMs: waitOf(plan, nowMs),
      decisions: executor.decisions.list().map(decisionMessage),
      standbys: view.standbys.length,
      problems: { items: visibleProblems(this.#member, this.#ladder, this.#registrar) },
      security: clusterSecurity(
        { member: this.#member, inspector: executor.inspector, registrar: this.#registrar },
        view,
      ).summary,
      pausedActions: prevented && { items: prevented.map((action) => actionMessage(action, view)) },
    };
  }

  plan({ policy: fields, ignorePaused }: PlanRequest): PlanResponse {
    const { executor, policy } = this.#ladder;
    const tried = policy.tried(fields.map(({ name, value }) => `${name}=${value}`));
    if (!tried.ok) throw invalid(tried.text);
    const wanted = ignorePaused ? { ...tried.policy, paused: false } : tried.policy;
    const plan = executor.plan(wanted);
    const view = executor.view(wanted);
    const nowMs = performance.now();
    return {
      header: this.#member.header(),
      actions: plan.actions.map((action) => actionMessage(action, view)),
      holds: plan.holds.map((hold) => holdMessage(hold, nowMs)),
      slack: plan.slack,
      explain: [...plan.explain],
      nextCheckMs: waitOf(plan, nowMs),
    };
  }

  async add(request: AddMemberRequest, call: Call): Promise<AddMemberResponse> {
    const role = ROLES.get(request.role);
    if (role === undefined) throw invalid(`there is no role ${request.role}`);
    const peerUrls = canonicalPeerUrls(request.peerUrls);
    const promote = promotionOf(request.promote);
    if (request.promote !== '' && role !== 'learner') throw invalid(`a ${role} takes no promotion setting`);
    const given = { role, peerUrls, zone: request.zone, ...promote, ...provisionalName(request.name) };
    const id = await this.#ladder.commands.add(given, call);
    const members = this.members();
    return { header: this.#member.header(), member: members.find((member) => member.id === id), members };
  }

  async promote(id: number, call: Call) {
    const changed = await this.#ladder.commands.promote(id, call);
    return { header: this.#member.header(), members: this.members(), changed };
  }

  async demote(id: number, call: Call) {
    const changed = await this.#ladder.commands.demote(id, call);
    return { header: this.#member.header(), members: this.members(), changed };
  }

  async replace({ id, peerUrls, zone, name }: ReplaceMemberRequest, call: Call): Promise<ReplaceMemberResponse> {
    const { commands } = this.#ladder;
    const added =
      peerUrls.length === 0
        ? await commands.replaceByStandby(id, call).then(() => 0)
        : await commands.replace(id, { peerUrls: canonicalPeerUrls(peerUrls), zone, ...provisionalName(name) }, call);
    const members = this.members();
    return { header: this.#member.header(), member: members.find((member) => member.id === added), members };
  }

  async drain({ id, cancel }: DrainRequest, call: Call) {
    await this.#ladder.commands.drain(id, !cancel, call);
    return { header: this.#member.header(), members: this.members() };
  }

  members(): LadderMember[] {
    const { executor } = this.#ladder;
    return this.#members(executor.view(), executor.plan());
  }

  #members(view: ClusterView, plan: Plan): LadderMember[] {
    const { members: records } = this.#member.state;
    return view.members.flatMap((member) => {
      const record = records.get(member.id);
      if (record === undefined) return [];
      const message = memberMessage(view, member, record, holdOf(plan, member.id));
      return [{ ...message, replacedBy: this.#successors.get(member.id) }];
    });
  }
}

const ROLES: ReadonlyMap<number, 'join' | 'learner' | 'reader' | 'voter'> = new Map([
  [AddedRole.JOIN, 'join'],
  [AddedRole.LEARNER, 'learner'],
  [AddedRole.READER, 'reader'],
  [AddedRole.VOTER, 'voter'],
]);

/** `manual`, `auto`, or triggers that apply to this learner regardless of the policy. */
export function promotionOf(text: string): Pick<NewMember, 'promotion' | 'triggers'> {
  if (text === '' || text === 'manual') return {};
  if (text === 'auto') return { promotion: 'auto' };
  const triggers = parseTriggers(text);
  if (triggers !== undefined) return { promotion: 'auto', triggers };
  throw invalid(`promote must be manual, auto, or some of join,size,failover, not '${text.slice(0, 256)}'`);
}

export function invalid(text: string): RpcError {
  return new RpcError(StatusCode.INVALID_ARGUMENT, `understudy: ${text}`, { outcome: 'not-applied' });
}

export async function inOurWords<T>(command: () => Promise<T>): Promise<T> {
  try {
    return await command();
  } catch (error) {
    if (!(error instanceof RefusedChange)) throw error;
    const { code, retryable } = STATUS_BY_REASON[error.reason];
    throw new RpcError(code, `understudy: ${error.message}`, { retryable, outcome: 'not-applied', cause: error });
  }
}

/**
 * A live map from each learner that lost its vote in a swap to the member that got it. Every member follows this in
 * memory, so that a new leader knows of earlier failovers.
 */
function followSuccessors({ node }: Pick<Member, 'node'>): ReadonlyMap<number, number> {
  const successors = new Map<number, number>();
  node.on('conf-change', ({ confState: { voters, votersOutgoing, learners, learnersNext } }) => {
    for (const id of successors.keys()) if (!learners.includes(id)) successors.delete(id);
    const [demoted] = learnersNext;
    const promoted = voters.find((id) => !votersOutgoing.includes(id));
    if (demoted !== undefined && promoted !== undefined) successors.set(demoted, promoted);
  });
  return successors;
}
