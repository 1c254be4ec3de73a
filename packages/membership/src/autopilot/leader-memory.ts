/**
 * What one leader has observed and decided in its term, and the view that follows from it. None of this is replicated: the
 * configuration is the only table of members, and a new leader counts every outage from its own beginning.
 */
import type { Action } from '../planner/action.js';
import type { Policy } from '../policy/policy.js';
import { quorumSize } from '../rules/quorum.js';
import type { RaisedAlarm } from '../view/alarm.js';
import { type ClusterView, MEMBER_DEFAULTS, type MemberView, type PastRemoval } from '../view/cluster-view.js';
import { trackMember } from '../view/member-health.js';
import type { Reservation, StandbyView } from '../view/standby-view.js';
import type { AutopilotNode, LeaderStatus, MemberProgress } from './contracts.js';

const PROTOCOL = { min: 1, max: 1 } as const;
/** A learner gets a vote only if one is vacant or its voter is unreachable. */
const SPARE = { origin: 'automation', promotion: 'auto' } as const;
/** The triggers by which the planner knows a former voter. */
const HAS_VOTED = { join: false } as const;

export class LeaderMemory {
  readonly term: number;
  readonly #node: AutopilotNode;
  readonly #policy: Policy;
  /** The members at the last observation. */
  #members: readonly MemberView[] = [];
  #alarms: readonly RaisedAlarm[] = [];
  #removals: readonly PastRemoval[] = [];
  readonly #reservations = new Map<number, Reservation>();
  readonly #failedActivations = new Map<number, number>();

  constructor(node: AutopilotNode, policy: Policy, term: number) {
    this.#node = node;
    this.#policy = policy;
    this.term = term;
  }

  /** Adds one observation of all members. */
  observe(status: LeaderStatus, isChanging: boolean, nowMs: number): ClusterView {
    const { term, lastIndex, committedInTerm, confIndex, confState, peers } = status;
    const members = peers.map((progress) => this.#member(progress, status, nowMs));
    this.#members = members;
    const answering = members.filter(({ role, answers }) => role === 'voter' && answers);
    return {
      term,
      lastIndex,
      committedInTerm,
      leaderId: this.#node.id,
      leadershipConfirmed: status.transferee === 0 && answering.length >= quorumSize(confState.voters.length),
      configIndex: confIndex,
      configInFlight: isChanging || confState.votersOutgoing.length > 0,
      outgoingVoters: confState.votersOutgoing,
      electionTimeoutMs: this.#node.electionTimeoutMs,
      protocol: PROTOCOL.max,
      members,
      standbys: this.#standbys(nowMs),
      removals: this.#removals,
      alarms: this.#alarms,
    };
  }

  /** Records an action that has been carried out, or may have been. */
  record(action: Action, nowMs: number): void {
    if (action.type === 'reserve') {
      const { registrationId, term, purpose, forMemberId } = action;
      this.#reservations.set(registrationId, { token: registrationId, term, purpose, forMemberId });
    } else if (action.type === 'release' || action.type === 'activate') {
      this.#reservations.delete(action.registrationId);
    } else if (action.type === 'alarm') {
      const { alarm, memberId, raised } = action;
      const others = this.#alarms.filter((one) => one.alarm !== alarm || one.memberId !== memberId);
      this.#alarms = raised ? [...others, { alarm, memberId }] : others;
    } else if (action.type === 'remove') {
      const { memberIds, automatic, cause } = action;
      const recent = this.#removals.filter(({ atMs }) => nowMs - atMs < this.#policy.removalWindowMs);
      if (automatic) this.#removals = [...recent, { atMs: nowMs, memberIds }];
      if (cause === 'stalled')
        for (const id of memberIds) this.#failedActivations.set(id, (this.#failedActivations.get(id) ?? 0) + 1);
    }
  }

  #member(progress: MemberProgress, { lastIndex, confState }: LeaderStatus, nowMs: number): MemberView {
    const { id, answeredMs, fault, recovering, snapshot } = progress;
    const known = this.#members.find((member) => member.id === id);
    const answers = fault === 0 && answeredMs !== null && answeredMs <= this.#node.electionTimeoutMs;
    const seen =
      id === this.#node.id
        ? ({ answers: true, replication: 'replicate', match: lastIndex, snapshot: null } as const)
        : { answers, replication: progress.state, match: Math.min(progress.match, lastIndex), snapshot };
    const isVoter = confState.voters.includes(id);
    const hasStopped = !answers && this.#node.peerAddresses().some((peer) => peer.id === id && peer.hasStopped);
    return {
      ...MEMBER_DEFAULTS,
      ...SPARE,
      ...seen,
      id,
      name: nameOf(id),
      role: isVoter ? 'voter' : 'learner',
      triggers: isVoter ? HAS_VOTED : (known?.triggers ?? {}),
      peerUrls: [],
      started: true,
      protocol: PROTOCOL,
      recovering,
      addedAtMs: known?.addedAtMs ?? nowMs,
      track: trackMember(known?.track, { ...seen, hasStopped }, { ...this.#policy, lastIndex }, nowMs),
    };
  }

  /** The host lists the standbys, so none is ever overdue, and a standby becomes a member under its own id. */
  #standbys(nowMs: number): StandbyView[] {
    const others = this.#node.peerAddresses().filter(({ id }) => !this.#members.some((member) => member.id === id));
    return others.map(({ id, urls, connected }) => ({
      registrationId: id,
      name: nameOf(id),
      peerUrls: urls,
      clientUrls: [],
      zone: '',
      standbyOnly: false,
      drained: false,
      connected,
      lastSeenMs: nowMs,
      protocol: PROTOCOL,
      failedActivations: this.#failedActivations.get(id) ?? 0,
      reservation: this.#reservations.get(id) ?? null,
    }));
  }
}

function nameOf(id: number): string {
  return `n${id}`;
}
