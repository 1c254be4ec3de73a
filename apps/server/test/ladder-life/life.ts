// One life of a cluster: machines die, return, flap, lag, lose their disks and change zones, an operator commands, leaders
// change in the midst of changes; the leader tends its members after each. Then nothing happens any more, and what could be
// done must come to be done.
import { type ClusterView, type Plan, plan } from '@understudy/membership';
import { Cluster } from './cluster.js';
import type { Machine } from './machine.js';
import { Operator } from './operator.js';
import { OF_A_DEED, unended, unfinished } from './properties.js';
import { Random } from './random.js';

const ZONES = ['a', 'b', 'c', 'd', 'e'];
/** As many plans one after another are a leader that never comes to rest. */
const MAX_ROUNDS = 30;
const MAX_WAITS = 40;
/** What stops a leader for a moment only. */
const PASSING: ReadonlySet<string> = new Set(['leadership-unconfirmed', 'nothing-committed', 'config-in-flight']);
const MINUTE_MS = 60_000;

export class Life {
  readonly cluster: Cluster;
  readonly operator: Operator;
  /** What the automation did, and how often. */
  readonly deeds = new Map<string, number>();
  readonly #random: Random;
  /** What the last plan was made from. */
  #view: ClusterView;

  constructor(seed: number, shape?: { readonly voters: number; readonly standbys: number; readonly zones: number }) {
    this.#random = new Random(seed);
    const random = this.#random;
    const voters = shape?.voters ?? 1 + random.below(9);
    const zones = ZONES.slice(0, shape?.zones ?? 1 + random.below(5));
    this.cluster = new Cluster(voters, zones);
    this.operator = new Operator(this.cluster);
    const standbys = shape?.standbys ?? random.pick([0, 1, 2, 3, 5, 8, random.below(51)]);
    for (let count = 0; count < standbys; count++) this.cluster.addMachine(random.pick(zones));
    this.#view = this.cluster.view();
  }

  async run(steps: number): Promise<void> {
    const random = this.#random;
    this.cluster.fateOf = () =>
      random.chance(0.9) ? 'applied' : random.pick(['leader-lost-before', 'leader-lost-after']);
    for (let step = 0; step < steps; step++) {
      for (let events = random.below(3); events >= 0; events--) await this.#happen(random);
      await this.pass(random.pick([500, 2_000, 5_000, 20_000, 20_000, 70_000, 400_000]));
    }
    this.cluster.fateOf = () => 'applied';
    await this.rest();
    await this.#setRight();
  }

  /** Nothing stands in the way of any command any more: each that was accepted must come to its end. */
  async #setRight(): Promise<void> {
    for (const machine of this.cluster.machines) Object.assign(machine, { up: true, pace: 100_000 });
    this.cluster.pass(1_000);
    if (!this.cluster.isLed) return;
    await this.operator.policy('paused=false', 'autoPromote=all', 'maxAutoRemovals=default', 'maxLearners=64');
    const planned = await this.rest();
    const left = unended(this.#view, planned);
    if (left.length > 0) throw new Error(left.join('\n'));
  }

  /** Time passes, and the leader does what it finds to do. Throws if something is broken. */
  async pass(durationMs: number): Promise<Plan> {
    this.cluster.pass(durationMs);
    return this.tend();
  }

  async tend(): Promise<Plan> {
    const { cluster } = this;
    for (let round = 0; ; round++) {
      const { commands } = cluster.tables.ladder;
      this.#view = cluster.view();
      const planned = plan(this.#view, cluster.policy.policy, cluster.nowMs);
      if (!cluster.isLed || planned.actions.length === 0) return planned;
      if (round === MAX_ROUNDS) throw new Error(`never comes to rest: ${planned.actions[0]?.text}`);
      if (!(await this.#act(planned, commands))) return planned;
    }
  }

  /** Until nothing is left to do, however long that takes; nothing else happens. */
  async rest(): Promise<Plan> {
    const { cluster } = this;
    let planned = await this.pass(1_000);
    for (let wait = 0; wait < MAX_WAITS && cluster.isLed; wait++) {
      const nextMs = planned.nextCheckAtMs ?? cluster.nowMs + MINUTE_MS;
      this.#expectNothingBefore(planned, nextMs);
      const acted = planned.actions.length > 0;
      planned = await this.pass(Math.max(1_000, nextMs - cluster.nowMs));
      const isCalm = planned.nextCheckAtMs === null && !planned.holds.some(({ reason }) => PASSING.has(reason));
      if (!acted && isCalm && planned.actions.length === 0) break;
    }
    const left = unfinished(cluster, planned);
    if (left.length > 0) throw new Error(left.join('\n'));
    return planned;
  }

  #expectNothingBefore(planned: Plan, nextMs: number): void {
    const { cluster } = this;
    if (planned.actions.length > 0 || nextMs <= cluster.nowMs + 1) return;
    const [early] = plan(this.#view, cluster.policy.policy, nextMs - 1).actions;
    if (early !== undefined) throw new Error(`due before the moment that was named: ${early.text}`);
  }

  async #act({ actions }: Plan, commands: number): Promise<boolean> {
    const { cluster, operator } = this;
    let view = this.#view;
    for (const [place, action] of actions.entries()) {
      // An alarm changes nothing that is judged.
      if (place > 0 && actions[place - 1]?.type !== 'alarm') view = cluster.view();
      const before = { view, policy: cluster.policy.policy, slackBefore: cluster.slack };
      const { outcome, detail } = await cluster.executeAction(action, commands);
      const what = action.type === 'remove' ? `remove ${action.cause}` : action.type;
      this.deeds.set(what, (this.deeds.get(what) ?? 0) + 1);
      if (outcome === 'refused') throw new Error(`${action.text}: refused, ${detail}`);
      if (outcome !== 'done') return outcome === 'dropped' && cluster.isLed;
      const deed = { ...before, action, slackAfter: cluster.slack, operator };
      for (const [name, isBroken] of Object.entries(OF_A_DEED)) {
        if (isBroken(deed)) throw new Error(`${name}: ${action.text}`);
      }
      if (action.type === 'swap') operator.placeTaken(action.demoteId);
      operator.look();
      if (action.type === 'fix-active-size') return true;
    }
    return true;
  }

  async #happen(random: Random): Promise<void> {
    const { cluster, operator } = this;
    const { machines } = cluster;
    const members = machines.filter(({ memberId }) => memberId !== 0);
    const machine = random.pick(random.chance(0.7) && members.length > 0 ? members : machines);
    const roll = random.next();
    if (roll < 0.2) machine.up = false;
    else if (roll < 0.45) this.#returnSome(random);
    else if (roll < 0.5) await this.#flap(machine);
    else if (roll < 0.54) machine.pace = random.pick([0.001, 1, 100_000]);
    else if (roll < 0.57) machine.memberId = 0;
    else if (roll < 0.59) machine.zone = random.pick(ZONES);
    else if (roll < 0.61) this.#loseZone(machine.zone);
    else if (roll < 0.65) cluster.addMachine(random.pick(ZONES));
    else if (roll < 0.7) cluster.loseLeader();
    else if (cluster.isLed) await operator.anything(random);
    operator.look();
  }

  #returnSome(random: Random): void {
    for (const machine of this.cluster.machines) machine.up ||= random.chance(0.5);
  }

  #loseZone(zone: string): void {
    for (const machine of this.cluster.machines) machine.up &&= machine.zone !== zone;
  }

  async #flap(machine: Machine): Promise<void> {
    for (let time = 0; time < 4; time++) {
      machine.up = false;
      await this.pass(5_000);
      machine.up = true;
      await this.pass(5_000);
    }
  }
}

/** So many lives from a seed on; `broken` is empty, or what was broken and in which. */
export async function live(
  firstSeed: number,
  lives: number,
  steps: number,
): Promise<{ readonly broken: string; readonly deeds: ReadonlySet<string> }> {
  const deeds = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + lives; seed++) {
    const life = new Life(seed);
    try {
      await life.run(steps);
    } catch (error) {
      return { broken: `life ${seed} of ${steps} steps: ${(error as Error).stack}`, deeds };
    }
    for (const what of life.deeds.keys()) deeds.add(what);
  }
  return { broken: '', deeds };
}
