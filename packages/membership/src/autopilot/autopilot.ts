/**
 * Carries out the planner's actions on a Raft node whose machines are listed by the host. It acts only in the turn in which
 * it has planned, so no plan is ever outdated. It has no clock: the host calls `tick`.
 */
import { type Action, type ConfigAction, changesConfig } from '../planner/action.js';
import { type Plan, plan } from '../planner/plan.js';
import {
  DEFAULT_POLICY_BASIS,
  faultOfPolicy,
  type Policy,
  type PolicySettings,
  resolvePolicy,
} from '../policy/policy.js';
import { type ClusterView, shortenLabels } from '../view/cluster-view.js';
import { type AutopilotDeps, CHANGE, type LeaderStatus, type MemberChange } from './contracts.js';
import { LeaderMemory } from './leader-memory.js';

/** The policy, the same on all machines. `activeSize` is the number of voters to keep. */
export interface AutopilotOptions extends Omit<PolicySettings, 'activeSizeBy'> {
  readonly activeSize: number;
}

/** Keeps `activeSize` voters, and replaces an unreachable one by a standby. Run one on every machine; the leader's acts. */
export class Autopilot {
  readonly #deps: AutopilotDeps;
  readonly #policy: Policy;
  /** These two are null unless the node leads. */
  #memory: LeaderMemory | null = null;
  #plan: Plan | null = null;
  /** The round that the members must answer before the planned change; 0 if none is planned. */
  #round = 0;
  #isChanging = false;
  /** After a failure, nothing is changed until this time. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  /** Throws RangeError, which names the setting. */
  constructor(deps: AutopilotDeps, options: AutopilotOptions) {
    if (typeof options?.activeSize !== 'number')
      throw new RangeError('activeSize must be the number of voters, as in { activeSize: 3 }');
    const resolved = resolvePolicy(options);
    const fault = faultOfPolicy(options, DEFAULT_POLICY_BASIS);
    if (!resolved.ok || fault !== null) throw new RangeError(String(fault));
    this.#deps = deps;
    this.#policy = resolved.policy;
  }

  /** The plan of the last tick, with the reasons for what waits; null unless this node leads. */
  get plan(): Plan | null {
    return this.#plan;
  }

  /** Call it once per heartbeat interval, with the time of a monotonic clock. */
  tick(nowMs: number): void {
    const { node } = this.#deps;
    const status = node.isLeader ? node.status() : null;
    if (!status?.committedInTerm) {
      this.#memory = null;
      this.#plan = null;
      return;
    }
    if (this.#memory?.term !== status.term) {
      this.#memory = new LeaderMemory(node, this.#policy, status.term);
      this.#round = 0;
    }
    const view = this.#memory.observe(status, this.#isChanging, nowMs);
    this.#plan = plan(view, this.#policy, nowMs);
    const { actions } = this.#plan;
    if (!actions.some(isForNode)) this.#round = 0;
    for (const action of actions) {
      if (isForNode(action) && (nowMs < this.#pausedUntilMs || !this.#haveAllAnswered(view, status))) return;
      this.#memory.record(action, nowMs);
      const standbys = view.standbys.map(({ registrationId, name }) => ({ id: registrationId, name }));
      const text = shortenLabels(action.text, [...view.members, ...standbys]);
      if (action.type === 'alarm') this.#deps.logger[action.raised ? 'warn' : 'info'](text);
      else if (isForNode(action)) void this.#execute(action, text, nowMs);
    }
  }

  /**
   * The plan counts a member that has failed within the last election timeout. So each one that it counts must answer once
   * more. One that does not is soon left out, and the plan then changes.
   */
  #haveAllAnswered({ members, leaderId }: ClusterView, { peers }: LeaderStatus): boolean {
    this.#round ||= this.#deps.node.rollCall();
    const isCounted = (id: number): boolean => id !== leaderId && members.some((one) => one.id === id && one.answers);
    return peers.every(({ id, answeredRound }) => !isCounted(id) || answeredRound >= this.#round);
  }

  async #execute(action: NodeAction, text: string, nowMs: number): Promise<void> {
    const { node, logger } = this.#deps;
    this.#round = 0;
    this.#isChanging = true;
    logger.info(text);
    try {
      if (action.type === 'transfer-leadership') await node.transferLeadership(action.toId);
      else await node.changeMembership({ transition: 0, changes: changesOf(action), context: new Uint8Array(0) });
    } catch (error) {
      this.#pausedUntilMs = nowMs + node.electionTimeoutMs;
      logger.warn(`could not ${text}: ${error instanceof Error ? error.message : String(error)}`);
    } finally {
      this.#isChanging = false;
    }
  }
}

type NodeAction = ConfigAction | Extract<Action, { type: 'transfer-leadership' }>;

function isForNode(action: Action): action is NodeAction {
  return changesConfig(action) || action.type === 'transfer-leadership';
}

function changesOf(action: ConfigAction): MemberChange[] {
  switch (action.type) {
    case 'activate':
      return [{ type: CHANGE.addLearner, nodeId: action.registrationId }];
    case 'promote':
      return action.memberIds.map((nodeId) => ({ type: CHANGE.addVoter, nodeId }));
    case 'swap':
      return [
        { type: CHANGE.addVoter, nodeId: action.promoteId },
        { type: CHANGE.addLearner, nodeId: action.demoteId },
      ];
    case 'remove':
      return action.memberIds.map((nodeId) => ({ type: CHANGE.remove, nodeId }));
  }
}
