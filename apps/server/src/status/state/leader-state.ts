/**
 * The state of the cluster as its leader sees it. It is put together from the answers of the leader's own methods, so it
 * says what these say, and a quorum has confirmed it. Other members fetch it with one call.
 */

import { namedMember } from '@understudy/cluster/internal/machine';
import {
  BackupService,
  ClusterState,
  LadderService,
  type MethodDescriptor,
  ObserverService,
  type PlanHold,
  type StandbyEntry,
} from '@understudy/protocol';
import type { ServiceTable } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import type { Access } from '../../auth/access.js';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';
import { quorumTimeoutMs } from '../quorum-timeout.js';
import { problemFields } from './alarms.js';

export interface LeaderStateDeps {
  readonly member: Member;
  readonly access: Access;
  readonly leaderCalls: LeaderCalls;
  readonly table: ServiceTable;
}

const MIN_ANSWER_MS = 1500;
export const MAX_STANDBYS = 200;

export class LeaderState {
  readonly #deps: LeaderStateDeps;
  readonly #answerMs: number;

  constructor(deps: LeaderStateDeps) {
    this.#deps = deps;
    this.#answerMs = quorumTimeoutMs(deps.member, MIN_ANSWER_MS);
  }

  /** Null if there is no leader, or it has not answered in time. */
  async fetch(): Promise<ClusterState | null> {
    const { node } = this.#deps.member;
    if (node.leader === 0) return null;
    const state = node.isLeader ? this.assemble() : this.#askLeader();
    return withTimeout(state, this.#answerMs, () => null).catch(() => null);
  }

  /** For the leader. Rejects if no quorum confirms it. */
  async assemble(): Promise<ClusterState> {
    const { member, access } = this.#deps;
    const { clusterStatus, standbyList, policyGet } = LadderService.methods;
    // In one turn, so that they share one confirmation by the quorum, and see the same moment.
    const [answer, { standbys }, { settings }, forecast, backups] = await Promise.all([
      this.#call(clusterStatus),
      this.#call(standbyList),
      this.#call(policyGet),
      this.#call(ObserverService.methods.whatIf).catch(() => undefined),
      this.#call(BackupService.methods.status),
    ]);
    const { problems, ...status } = answer;
    const members = status.members.map((each) => ({
      ...each,
      name: each.name || namedMember(member.state, each.id).name,
    }));
    const listed = standbys.sort(byUrgency).slice(0, MAX_STANDBYS);
    const isListed = ({ registration }: PlanHold): boolean =>
      registration === '' || listed.some((standby) => standby.registration === registration);
    return ClusterState.create({
      confirmed: true,
      status: { ...status, members, holds: status.holds.filter(isListed), decisions: [] },
      standbys: listed,
      policy: settings,
      next: forecast?.steps.slice(1).map((step) => ({ ...step, machines: [] })) ?? [],
      ...problemFields(problems?.items ?? []),
      backup: backups.status?.enabled === true ? backups.status : undefined,
      clusterVersion: member.state.version,
      authRevision: access.revision,
    });
  }

  async #askLeader(): Promise<ClusterState | null> {
    const { member, leaderCalls } = this.#deps;
    const request = { samplesAfterMs: undefined, withState: true };
    const { state } = await leaderCalls.ask(
      member.node.leader,
      ObserverService.methods.report,
      request,
      this.#answerMs,
    );
    return state ?? null;
  }

  #call<I extends object, O extends object>(method: MethodDescriptor<I, O, 'unary'>): Promise<O> {
    const handler = this.#deps.table.unary.get(method as unknown as MethodDescriptor);
    return handler?.(method.input.create(), { raw: null, timeoutMs: this.#answerMs }) as Promise<O>;
  }
}

/** Standbys that are about to be used, or that need an operator, come first. */
function byUrgency(a: StandbyEntry, b: StandbyEntry): number {
  const rank = ({ reserved, verdict, untrusted, connected }: StandbyEntry): number =>
    reserved ? 0 : untrusted !== undefined || (connected && verdict?.state === 'unfit') ? 1 : connected ? 2 : 3;
  return rank(a) - rank(b) || (a.name < b.name ? -1 : Number(a.name > b.name));
}
