/** Plays the planner forward on a model, and notes each step with the failure tolerance after it. Pure. */
import {
  type Action,
  failureTolerance,
  type Hold,
  plan,
  quorumSize,
  shortenLabels,
  slack,
  verdictOf,
} from '@understudy/membership';
import type { TimelineMachine, TimelineStep } from '@understudy/protocol';
import { carryOut } from './carry-out.js';
import { elect, electors } from './election.js';
import { isMember, labelOf, type Machine, some } from './machines.js';
import { advanced, type Model, type ModelStandby } from './model.js';
import type { SlowDisks } from './slow-disks.js';

/** The planner comes to rest in far fewer; these limit the time that a leader spends on it. */
const MAX_PLANS = 200;
const MAX_STEPS = 60;
/** No cluster has more voters, so no more standbys of a zone are ever chosen. */
const STANDBYS_A_ZONE = 9;
const MAX_STANDBYS = 64;

export class Timeline {
  readonly steps: TimelineStep[] = [];
  /** What the last plan held back. */
  holds: readonly Hold[] = [];
  #model: Model;
  readonly #beganMs: number;
  /** How many standbys the latest `forget` step covers. */
  #forgotten = 0;
  /** A copy without an estimate has ended, so nobody knows when the later steps happen. */
  #isTimeUnknown = false;
  /** The names of all machines so far, by member id or registration. */
  readonly #names = new Map<number, string>();

  /** `named` are the machines that must take part, however many standbys there are. */
  constructor(model: Model, named: readonly Machine[], failing: readonly Machine[]) {
    this.#beganMs = model.nowMs;
    this.#model = { ...model, standbys: takingPart(model, named, failing) };
    this.note('now', 'the cluster as it is', this.#model);
  }

  get model(): Model {
    return this.#model;
  }

  get hasQuorum(): boolean {
    // A full disk still votes.
    const members = this.#model.members.map((one) =>
      one.fault === 'disk-full' ? { ...one, answers: true, fault: null } : one,
    );
    if (this.#model.leaderId !== 0) return slack({ ...this.#model, members }) >= 0;
    return electors(members).length >= quorumSize(members.filter(({ role }) => role === 'voter').length);
  }

  /** Refers to machines by name alone: the ids of future members are made up, and a step has each machine's key. */
  withNames(text: string): string {
    return shortenLabels(
      text,
      [...this.#names].map(([id, name]) => ({ id, name })),
    );
  }

  note(type: string, text: string, model: Model): void {
    for (const { id, name } of model.members) this.#names.set(id, name);
    for (const { registrationId, name } of model.standbys) this.#names.set(registrationId, name);
    this.#model = model;
    const voters = model.members.filter(({ role }) => role === 'voter');
    this.steps.push({
      afterMs: Math.round(model.nowMs - this.#beganMs),
      ...(this.#isTimeUnknown && { isTimeUnknown: true }),
      type,
      text: this.withNames(text),
      failureTolerance: failureTolerance(model),
      voters: voters.length,
      answeringVoters: voters.filter(({ answers }) => answers).length,
      machines: [...model.members, ...model.standbys].map((machine) => machineOf(model, machine)),
    });
  }

  /** The machines stop for good. If the leader is among them, another is elected. */
  fail(machines: readonly Machine[], disks: SlowDisks = new Map()): void {
    const keys = new Set(machines.map(({ key }) => key));
    const { members, standbys, nowMs, leaderId } = this.#model;
    const unreachable = { answers: false, fault: null, lost: false };
    const failed: Model = {
      ...this.#model,
      members: members.map((one) => (keys.has(one.key) ? { ...one, ...unreachable } : one)),
      standbys: standbys.map((one) =>
        keys.has(one.key) && one.connected ? { ...one, connected: false, lastSeenMs: nowMs } : one,
      ),
    };
    const isLed = failed.members.some(({ id, answers }) => id === leaderId && answers);
    const text = `${some([...new Set(machines)].map(labelOf))} ${keys.size === 1 ? 'fails' : 'fail'}`;
    this.note('failure', text, advanced({ ...failed, leaderId: isLed ? leaderId : 0 }, nowMs));
    if (isLed || !this.hasQuorum) return;
    const election = elect(this.#model, disks);
    if (election !== undefined) this.note('election', election.text, election.model);
  }

  /** Runs the planner until nothing more would happen. Returns false if it reached a limit first. */
  play(): boolean {
    for (let plans = 0; plans < MAX_PLANS && this.steps.length < MAX_STEPS; plans++) {
      if (!this.hasQuorum) {
        const text =
          'too few voters that reach each other are left to elect a leader or to change the members: the cluster stops';
        this.note('no-quorum', text, { ...this.#model, leaderId: 0 });
        this.holds = [];
        return true;
      }
      const { policy, nowMs, members } = this.#model;
      const { actions, holds, nextCheckAtMs } = plan(this.#model, policy, nowMs);
      this.holds = holds;
      for (const action of actions) {
        if (restatesOutage(action, this.#model)) this.#model = carryOut(this.#model, action);
        else this.#take(action);
        // As in the executor: the other actions would be planned differently.
        if (action.type === 'fix-active-size') break;
      }
      if (actions.length > 0) continue;
      const copies = members.filter(({ answers, inSyncAtMs }) => answers && inSyncAtMs > nowMs);
      const nextMs = Math.min(nextCheckAtMs ?? Number.POSITIVE_INFINITY, ...copies.map(({ inSyncAtMs }) => inSyncAtMs));
      if (nextMs === Number.POSITIVE_INFINITY) return true;
      this.#model = advanced(this.#model, nextMs);
      const done = copies.filter(({ inSyncAtMs }) => inSyncAtMs === nextMs);
      this.#isTimeUnknown ||= done.some(({ lacksEstimate }) => lacksEstimate);
      if (done.length > 0)
        this.note('in-sync', `${some(done.map(labelOf))} ${done.length === 1 ? 'has' : 'have'} caught up`, this.#model);
    }
    return false;
  }

  /** Standbys that failed moments apart are forgotten one by one, which is shown as one step. */
  #take(action: Action): void {
    const before = this.steps.at(-1)?.type === 'forget' && action.type === 'forget' ? this.#forgotten : 0;
    if (action.type === 'forget') this.#forgotten = before + action.registrationIds.length;
    if (before > 0) this.steps.pop();
    const text = before > 0 ? `forget ${this.#forgotten} unreachable standbys` : action.text;
    this.note(action.type, text, carryOut(this.#model, action));
  }
}

/** That a member makes no progress while it is down is not worth a step. */
function restatesOutage(action: Action, { members }: Model): boolean {
  if (action.type !== 'alarm' || action.alarm !== 'stalled') return false;
  return members.some(({ id, answers }) => id === action.memberId && !answers);
}

function machineOf({ leaderId }: Model, machine: Machine): TimelineMachine {
  const { key, name, zone } = machine;
  if (!isMember(machine)) return { key, name, zone, role: 'standby', up: machine.connected };
  return { key, name, zone, role: machine.id === leaderId ? 'leader' : machine.role, up: machine.answers };
}

/** Limits the standbys to those that the planner could choose, and a few others. */
function takingPart(model: Model, named: readonly Machine[], failing: readonly Machine[]): readonly ModelStandby[] {
  const all = model.standbys;
  if (all.length <= MAX_STANDBYS) return all;
  const down = new Set(failing.map(({ key }) => key));
  const isUsable = (one: ModelStandby): boolean =>
    !one.standbyOnly && !one.drained && verdictOf(model, one).state !== 'unfit' && !down.has(one.key);
  const byZone = new Map<string, number>();
  const best = all
    .filter(isUsable)
    .sort(
      (a, b) =>
        a.failedActivations - b.failedActivations ||
        (a.ordinal ?? 0) - (b.ordinal ?? 0) ||
        (b.protocol?.max ?? 0) - (a.protocol?.max ?? 0) ||
        a.registrationId - b.registrationId,
    )
    .filter(({ zone }) => (byZone.set(zone, (byZone.get(zone) ?? 0) + 1).get(zone) as number) <= STANDBYS_A_ZONE);
  const wanted = all.filter((one) => one.reservation !== null || named.includes(one));
  const others = all.filter((one) => !isUsable(one)).slice(0, STANDBYS_A_ZONE);
  return [...new Set([...wanted, ...best, ...others])].slice(0, MAX_STANDBYS);
}
