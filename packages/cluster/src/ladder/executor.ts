/**
 * Plans and acts while this member leads: one round at a time, one action after the other. A round begins after an
 * event that a plan may depend on, or at the time that the last plan asked for. Between rounds, the leader only
 * observes its members at a fixed interval. An error in the observation or the planner is logged, and both are tried
 * again later: it must not stop the member.
 */

import {
  type Action,
  type CheckResult,
  type ClusterView,
  checkPromote,
  type Plan,
  type Policy,
  plan,
} from '@understudy/membership';
import { urgentLearners } from '@understudy/membership/internal';
import type { PeerStatus, Transport } from '@understudy/raft-node';
import { MAX_TIMER_MS } from '@understudy/waiting';
import type { LocalMember } from '../member/local-member.js';
import type { StandbyRegistry } from '../registry/standby-registry.js';
import { repeat } from '../runtime/repeat.js';
import type { TableCommandName, TableRequest } from '../tables/table-commands.js';
import { clusterView, observeMembers } from './cluster-view.js';
import type { CurrentPolicy } from './current-policy.js';
import { DecisionLog, type LadderObserver } from './decision-log.js';
import { Alarms, executeAction } from './execute-action.js';
import { HealthHistory } from './health-history.js';
import { hasPendingSize } from './pending-size.js';
import { type ReplicaSet, replicasOf } from './replica-set.js';

/** The number of observations in an election timeout: it limits how late an unreachable member is noticed. */
const OBSERVATIONS_PER_ELECTION_TIMEOUT = 5;
/** The shortest time until an action that failed is tried again. */
const RETRY_MS = 1000;
/** How often a repeated error is logged. */
const ERROR_LOG_INTERVAL_MS = 60_000;
/** The shortest time between two rounds, so that the member has time for its clients. */
const PAUSE_MS = 20;

/** Checks whether machines could vote, by the host's own criteria. */
export interface MachineInspector {
  /** When `advance` has work even if the view stays the same. */
  readonly dueAtMs: number;
  /** The view with the findings. */
  annotate(view: ClusterView): ClusterView;
  /** Starts the checks that are due. */
  advance(view: ClusterView): void;
}

export interface ExecutorDeps<Inspector> {
  readonly member: LocalMember;
  readonly policy: CurrentPolicy;
  readonly standbys: StandbyRegistry;
  /** Without it, a member's clean shutdown looks like any other outage. */
  readonly transport?: Pick<Transport, 'peerStatus'>;
  readonly metrics?: LadderObserver;
  readonly replicaSet?: ReplicaSet | undefined;
  /** Without it, no machine is inspected, and all are unverified. */
  readonly newInspector?: ((onNews: () => void) => Inspector) | undefined;
}

export class LadderExecutor<Inspector extends MachineInspector = MachineInspector> {
  readonly decisions: DecisionLog;
  readonly inspector: Inspector | null;
  readonly #deps: ExecutorDeps<Inspector>;
  readonly #history: HealthHistory;
  readonly #alarms = new Alarms();
  readonly #stopObserving: () => void;
  #round: NodeJS.Timeout | null = null;
  #roundAtMs = Number.POSITIVE_INFINITY;
  #acting = false;
  /** How many calls of `suspendDuring` are running. */
  #suspensions = 0;
  #stopped = false;
  /** The term in which this member led at the last observation; 0 if it did not lead. */
  #ledTerm = 0;
  /** The number of replicas at the last observation. */
  #replicas: number | undefined;
  /** No action is tried before this time, since the last one failed. */
  #notBeforeMs = 0;
  #errorLoggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ExecutorDeps<Inspector>) {
    const { member } = deps;
    this.#deps = deps;
    this.#history = new HealthHistory(member.config.electionTimeoutMs);
    this.inspector = deps.newInspector?.(() => this.poke()) ?? null;
    this.decisions = new DecisionLog(member.logger, deps.metrics);
    member.state.on('ladder', () => {
      this.#history.restore(member.state.ladder.silences, performance.now());
      this.poke();
    });
    member.state.on('members', () => this.poke());
    member.state.on('standbys', () => this.poke());
    deps.standbys.whenConnected(() => this.poke());
    member.node.on('conf-change', () => this.poke());
    member.node.on('leader-change', () => this.#observeSafely());
    this.#history.restore(member.state.ladder.silences, performance.now());
    const intervalMs = member.config.electionTimeoutMs / OBSERVATIONS_PER_ELECTION_TIMEOUT;
    this.#stopObserving = repeat(member, intervalMs, () => this.#observeSafely());
    this.#observeSafely();
  }

  /** Called after an event on which a plan may depend. */
  poke(): void {
    this.#planAt(performance.now() + PAUSE_MS);
  }

  /** Proposes nothing during a command of several entries, so that no plan acts on half of it. */
  async suspendDuring<T>(command: () => Promise<T>): Promise<T> {
    this.#suspensions += 1;
    try {
      return await command();
    } finally {
      this.#suspensions -= 1;
      this.poke();
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#stopObserving();
    if (this.#round !== null) clearTimeout(this.#round);
  }

  /** The cluster as this member, the leader, sees it now. */
  view(policy: Policy = this.#deps.policy.policy): ClusterView {
    const { member, standbys, replicaSet } = this.#deps;
    const nowMs = performance.now();
    const parts = {
      history: this.#history,
      standbys: standbys.views(nowMs),
      lost: standbys.lostMembers(nowMs),
      alarms: this.#alarms.list,
      replicaSet,
    };
    const view = clusterView(member, member.node.status(), policy, parts, { nowMs, epochMs: Date.now() });
    return this.inspector?.annotate(view) ?? view;
  }

  /** The plan under this policy. */
  plan(policy: Policy = this.#deps.policy.policy): Plan {
    return plan(this.view(policy), policy, performance.now());
  }

  get #isSuspended(): boolean {
    return this.#suspensions > 0 || hasPendingSize(this.#deps.member.state.ladder);
  }

  #observeSafely(): void {
    try {
      this.#observe();
    } catch (error) {
      this.#retryAfter(error);
    }
  }

  #retryAfter(error: unknown): void {
    const nowMs = performance.now();
    this.#notBeforeMs = nowMs + RETRY_MS;
    this.#planAt(this.#notBeforeMs);
    if (nowMs - this.#errorLoggedAtMs < ERROR_LOG_INTERVAL_MS) return;
    this.#errorLoggedAtMs = nowMs;
    this.#deps.member.logger.error({ err: error }, 'the membership automation failed: please report this');
  }

  #observe(): void {
    const { member, policy, metrics, transport } = this.#deps;
    if (!member.node.isLeader) {
      if (this.#ledTerm !== 0) {
        this.#alarms.clear();
        metrics?.planned(null);
      }
      this.#ledTerm = 0;
      return;
    }
    const status = member.node.status();
    const nowMs = performance.now();
    if (this.#ledTerm !== status.term) {
      this.#ledTerm = status.term;
      this.#notBeforeMs = 0;
      this.#history.restart(nowMs);
      this.#proposeInitialPolicy();
    }
    const context = { lastIndex: status.lastIndex, ...policy.policy };
    const observations = observeMembers(member, status).map((one) =>
      !one.answers && mayHaveStopped(transport?.peerStatus(one.id)) ? { ...one, hasStopped: true } : one,
    );
    if (this.#history.observe(observations, context, nowMs)) this.poke();
    const replicas = replicasOf(this.#deps.replicaSet)?.count;
    if (replicas !== this.#replicas) this.poke();
    this.#replicas = replicas;
    if (this.inspector !== null && nowMs >= this.inspector.dueAtMs) this.poke();
    const silences = this.#history.takeRecord(nowMs);
    if (silences === null) return;
    const request = { term: status.term, silences };
    this.#propose('setSilences', request, 'could not record how long members were unreachable');
  }

  /** The first leader of a cluster writes its configured policy to the log. */
  #proposeInitialPolicy(): void {
    const { policy } = this.#deps;
    if (policy.version > 0 || Object.keys(policy.fromFlags).length === 0) return;
    const request = { version: 0, set: policy.fromFlags, reset: [] };
    this.#propose('setPolicy', request, 'could not store the configured policy');
  }

  #propose<Name extends TableCommandName>(name: Name, request: TableRequest<Name>, failed: string): void {
    const { member } = this.#deps;
    member.changeTable(name, request).catch((error: unknown) => member.logger.debug({ err: error }, failed));
  }

  /** Plans at this time, unless an earlier one is set. */
  #planAt(atMs: number): void {
    if (this.#stopped || atMs >= this.#roundAtMs) return;
    if (this.#round !== null) clearTimeout(this.#round);
    this.#roundAtMs = atMs;
    const delayMs = Math.min(MAX_TIMER_MS, Math.max(0, Math.ceil(atMs - performance.now())));
    this.#round = setTimeout(() => {
      this.#roundAtMs = Number.POSITIVE_INFINITY;
      this.#runRound().catch((error: unknown) => this.#retryAfter(error));
    }, delayMs);
  }

  async #runRound(): Promise<void> {
    const { member, metrics, policy } = this.#deps;
    // The next round begins with the end of the actions that run, or with the first observation of the members.
    if (this.#acting || this.#stopped || !member.node.isLeader || !this.#history.hasObserved) return;
    const { commands } = member.state.ladder;
    const view = this.view();
    this.inspector?.advance(view);
    member.node.prioritizeLearners(urgentLearners(view, policy.policy, performance.now()));
    const now = this.plan();
    const alarms = countBy(this.#alarms.list, ({ alarm }) => alarm);
    metrics?.planned({ slack: now.slack, holds: countBy(now.holds, ({ reason }) => reason), alarms });
    if (now.nextCheckAtMs !== null) this.#planAt(Math.max(now.nextCheckAtMs, performance.now() + PAUSE_MS));
    if (now.actions.length === 0 || this.#isSuspended) return;
    if (performance.now() < this.#notBeforeMs) {
      this.#planAt(this.#notBeforeMs);
      return;
    }
    this.#acting = true;
    try {
      await this.#act(now.actions, commands, view);
    } finally {
      this.#acting = false;
      this.poke();
    }
  }

  /** Executes the actions in their order, until one fails. */
  async #act(actions: readonly Action[], commands: number, view: ClusterView): Promise<void> {
    const { member, policy, standbys } = this.#deps;
    const check = (id: number): CheckResult => checkPromote(this.view(), id, policy.policy);
    const isSuspended = (): boolean => this.#isSuspended;
    const answering = new Set(view.members.flatMap(({ id, answers }) => (answers ? id : [])));
    const deps = { member, alarms: this.#alarms, standbys, commands, answering, isSuspended, checkPromote: check };
    for (const action of actions) {
      if (this.#stopped) return;
      const { term } = action;
      const { moved, ...result } = await executeAction(deps, action);
      const alarm = action.type === 'alarm' ? { alarm: action } : {};
      this.decisions.add({ timeMs: Date.now(), term, type: action.type, text: action.text, ...alarm, ...result });
      // If the size has changed, the other actions would be planned differently.
      if (result.outcome === 'done' && action.type !== 'fix-active-size') continue;
      if (result.outcome !== 'done' && !moved) this.#notBeforeMs = performance.now() + RETRY_MS;
      return;
    }
  }
}

/** If this process has never heard from the peer, it has missed how the peer's outage began. */
function mayHaveStopped(peer: PeerStatus | null | undefined): boolean {
  return peer?.hasStopped === true || peer?.silentMs === null;
}

function countBy<T>(items: readonly T[], key: (item: T) => string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const item of items) counts.set(key(item), (counts.get(key(item)) ?? 0) + 1);
  return counts;
}
