/**
 * The life of a fleet: machines are added, moved and lost while clients use it. Then all faults end, and the fleet must
 * recover: there is a leader, every member is up to date, all other machines are standbys, and every member accepts a
 * write.
 */
import { type Fleet, type FleetOptions, withFleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { Violation } from '../violation.js';
import { Caller } from './caller.js';
import { Damager } from './damager.js';
import type { LifeFault } from './fault.js';
import { Injector } from './injector.js';
import { Observer } from './observer.js';
import { Operator } from './operator.js';
import { Promises } from './promises.js';
import { Referee } from './referee.js';
import { lifeScheduleOf } from './schedule.js';
import { type LifeSetup, lifeSetupOf } from './setup.js';
import { aimed } from './target.js';
import { Traffic } from './traffic.js';
import { Watcher } from './watcher.js';

/** Everything that a life depends on. */
export interface LifePlan {
  readonly setup: LifeSetup;
  readonly faults: readonly LifeFault[];
}

type Trace = (line: string) => void;

const LOOK_MS = 250;
const LIVENESS_MS = 120_000;
const WATCHERS = 3;
const LEAST_DISK_MS = 0.3;
const STORE_SLOWNESS = [1, 1, 10];
const SERVE_MS = 10_000;

export function lifeOf(seed: number): LifePlan {
  const setup = lifeSetupOf(seed);
  return { setup, faults: lifeScheduleOf(setup) };
}

export async function live(plan: LifePlan, trace: Trace | null = null): Promise<RunResult> {
  const { flags, seed, voters } = plan.setup;
  const options: FleetOptions = { seed, voters, flags };
  const results: RunResult[] = [];
  try {
    await withFleet(options, async (fleet) => {
      results.push(await new Life(fleet, plan, trace).go());
    });
  } catch (error) {
    // The fleet reports the failure of a machine again at its end.
    if (results[0]?.violation == null) throw error;
  }
  return results[0] as RunResult;
}

class Life {
  private readonly injector: Injector;
  private readonly operator: Operator;
  private readonly promises: Promises;
  private readonly referee: Referee;
  private readonly observer: Observer;
  private readonly damager: Damager;
  private readonly caller: Caller;
  private readonly traffic: Traffic;
  private readonly watchers: Watcher[];
  private healed = false;
  private readonly injected = new Map<string, number>();

  constructor(
    private readonly fleet: Fleet,
    private readonly plan: LifePlan,
    private readonly trace: Trace | null,
  ) {
    const { setup } = plan;
    const referee = new Referee(fleet.clock);
    this.referee = referee;
    this.observer = new Observer(referee, setup.limits);
    this.promises = new Promises(fleet, referee);
    this.injector = new Injector(fleet, this.promises);
    this.operator = new Operator(fleet, this.promises, referee.losses);
    this.damager = new Damager(fleet, referee, this.operator);
    this.caller = new Caller(fleet, referee, this.promises);
    this.traffic = new Traffic(fleet, this.caller, referee, setup);
    const random = Random.of(setup.seed, 'watchers');
    this.watchers = Array.from({ length: WATCHERS }, (_, number) => new Watcher(fleet, referee, random, number));
  }

  async go(): Promise<RunResult> {
    await this.observer.during(() => this.play());
    return this.result();
  }

  private async play(): Promise<void> {
    const { faults, setup } = this.plan;
    const { fleet } = this;
    fleet.add(setup.voters + setup.spares);
    for (const machine of fleet.machines) {
      machine.drive.stepMs = fleet.random.between(LEAST_DISK_MS, setup.diskMs);
      machine.drive.storeSlowness = fleet.random.pick(STORE_SLOWNESS);
      machine.start();
    }
    this.traffic.start();
    for (const watcher of this.watchers) watcher.start();
    void this.operator.removeUnproven();
    void this.operator.keepAddresses();
    for (const fault of faults) fleet.clock.at(fault.at, () => this.happens(fault));
    fleet.on('leader', ({ leader, term }) => this.tell(() => `member ${leader} leads term ${term}`));
    fleet.on('configuration', ({ memberId, name }, conf) =>
      this.tell(() => `${name}, member ${memberId}, applies ${JSON.stringify(conf)}`),
    );
    try {
      await this.runUntil(setup.safetyMs);
      this.healed = true;
      this.damager.stop();
      this.injector.heal();
      this.tell(() => 'everything heals');
      await this.converge();
    } catch (error) {
      if (!(error instanceof Violation)) {
        const { cause = error } = error as Error;
        this.referee.fail('member-runs', `${(error as Error).message}: ${(cause as Error).stack}`);
      }
    }
  }

  private happens(fault: LifeFault): void {
    if (this.healed) return;
    this.tell(() => JSON.stringify(fault));
    this.injected.set(fault.kind, (this.injected.get(fault.kind) ?? 0) + 1);
    switch (fault.kind) {
      case 'stop':
      case 'kill':
      case 'pause':
      case 'silence':
      case 'exhaust':
      case 'isolate':
      case 'lag':
      case 'reset':
      case 'slow-disk':
      case 'write-error':
      case 'ambush':
        this.injector.inject(fault);
        break;
      case 'stall':
        // Its operations get their time when they begin, so healing could not end it earlier.
        this.injector.inject({ ...fault, ms: Math.min(fault.ms, this.plan.setup.safetyMs - this.fleet.clock.now) });
        break;
      case 'damage':
      case 'damage-state':
        this.damager.inject(fault);
        break;
      case 'rush':
        this.traffic.rush(aimed(this.fleet, fault.target), fault.requests, fault.ms);
        break;
      case 'trap':
        this.referee.moments.once(fault.moment, (id) => this.spring(fault, id));
        break;
      default:
        void this.operator.executeAction(fault);
    }
  }

  private spring({ faults, moment }: Extract<LifeFault, { kind: 'trap' }>, id: number): void {
    const { clock, machines } = this.fleet;
    const target = machines.findIndex(({ memberId }) => memberId === id);
    if (!this.healed) this.referee.count(`traps sprung: ${moment}`);
    for (const fault of faults) clock.after(fault.at, () => this.happens({ ...fault, target }));
  }

  private async runUntil(untilMs: number): Promise<void> {
    const { clock } = this.fleet;
    while (clock.now < untilMs) {
      await this.fleet.run(Math.min(LOOK_MS, untilMs - clock.now));
      this.promises.look();
      const { violation } = this.referee.checks;
      if (violation !== null) throw violation;
    }
  }

  private async converge(): Promise<void> {
    const { clock } = this.fleet;
    const untilMs = clock.now + LIVENESS_MS;
    const rest = async (unrest: () => string | null): Promise<void> => {
      for (let what = unrest(); what !== null; what = unrest()) {
        if (clock.now >= untilMs) this.referee.fail('liveness', `${what}; ${this.fleet.describe()}`);
        await this.runUntil(clock.now + LOOK_MS);
      }
    };
    await rest(() => (this.operator.rests ? this.unrest : 'the operator has not finished'));
    this.traffic.stop();
    await this.serve();
    await rest(() => {
      const leases = this.fleet.leader?.peer?.state.mvcc.leaseIds().length ?? 0;
      return leases === 0 ? null : `${leases} leases have not ended`;
    });
    await rest(() => {
      const applied = this.fleet.members.map(({ node }) => node.appliedIndex);
      return new Set(applied).size === 1 ? null : `the members have applied ${applied}`;
    });
    await rest(() => (this.watchers.every(({ upToDate }) => upToDate) ? null : 'a watch lacks changes'));
    for (const { id } of this.fleet.members) this.referee.checks.onEnd(this.observer.member(id));
  }

  /**
   * Every member follows, all other machines are registered, and the leader plans nothing more; otherwise, a text about
   * what is missing.
   */
  private get unrest(): string | null {
    const { leader, machines } = this.fleet;
    if (leader?.peer == null) return 'nobody leads';
    const { ladder, node, state } = leader.peer;
    const { members, standbys } = ladder.executor.view();
    const { actions, explain } = ladder.executor.plan();
    if (actions.length > 0) return `the leader still plans: ${explain}`;
    if (state.confState.votersOutgoing.length > 0) return 'the configuration is joint';
    for (const machine of machines) {
      const { memberId, name, peer } = machine;
      const standby = standbys.find((candidate) => candidate.name === name);
      const member = members.find(({ id }) => id === memberId);
      // All members that it knew have moved while it was down: an operator has to give it an address.
      if (member === undefined && !this.findsAnybody(machine)) continue;
      if (machine.isEnding) return `${name} has not ended yet`;
      if (this.referee.losses.has(memberId)) return `${name} is not repaired`;
      if (peer === null && standby?.connected !== true) return `${name} is neither a member nor a standby`;
      if (peer !== null && member?.answers !== true) return `${name} is a peer, and does not answer the leader`;
      if (peer !== null && peer.node.leader !== node.id) return `${name} does not follow`;
      // It may catch up by a snapshot, which leaves the outcome of its writes unknown.
      if (peer !== null && peer.node.appliedIndex < node.appliedIndex) return `${name} is behind`;
    }
    return null;
  }

  /** There is a member at an address that it knows. One that was removed while it was away does not count. */
  private findsAnybody(machine: Machine): boolean {
    const members = this.fleet.leader?.peer?.state.members;
    return machine.knownUrls.some((url) => {
      const found = this.fleet.at(url);
      if (found === undefined || found === machine || found.peer === null) return false;
      return members?.get(found.memberId) !== undefined && found.config.advertisePeerUrls.includes(url);
    });
  }

  /** Every voter accepts a write; learners refuse it. */
  private async serve(): Promise<void> {
    // By the leader's configuration: a learner that has just joined has none yet.
    const { voters } = this.fleet.leading.state.confState;
    for (const machine of this.fleet.machines.filter(({ memberId }) => voters.includes(memberId))) {
      const { kind } = await this.fleet.done(this.traffic.put(machine, SERVE_MS), 2 * SERVE_MS);
      if (kind !== 'done') this.referee.fail('liveness', `${machine.name} takes no write: ${kind}`);
    }
  }

  private tell(line: () => string): void {
    this.trace?.(`${Math.round(this.fleet.clock.now)} ${line()}`);
  }

  private result(): RunResult {
    const { clock } = this.fleet;
    const { checks, counted, history, watchOrder } = this.referee;
    const { violation } = checks;
    const { answered } = this.caller;
    return {
      seed: this.plan.setup.seed,
      violation: violation === null ? null : { invariant: violation.invariant, message: violation.message },
      hash: (clock.events * 31 + answered) >>> 0,
      simulatedMs: clock.now,
      events: clock.events,
      operations: answered,
      asked: checks.asked + this.promises.asked,
      faults: this.injected,
      counted: new Map([
        ['commands carried out', this.operator.done],
        ['leaders lost as a voter left', this.injector.ambushed],
        ['batches watched', watchOrder.batches],
        ['revisions compacted', Math.max(0, history.reference.compacted)],
        ...counted,
      ]),
    };
  }
}
