/**
 * The life of a fleet: machines are added, moved and lost while clients use it. Then all faults end, and the fleet must
 * recover: there is a leader, every member is up to date, all other machines are standbys, and every member accepts a
 * write.
 */

import type { SnapshotMeta } from '@understudy/raft-core';
import { FOUNDING } from '../checks/origin.js';
import { Disaster } from '../disasters/disaster.js';
import { expectTolerance } from '../guarantees/tolerance.js';
import { DirectClient } from '../machines/direct-client.js';
import { type Fleet, type FleetOptions, withFleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import type { Simulator, Trace } from '../runs/simulator.js';
import { Violation, violationOf } from '../violation.js';
import { addMachines } from './add-machines.js';
import { growOld } from './ageing.js';
import { Caller } from './caller.js';
import { Damager } from './damager.js';
import type { LifeFault } from './fault.js';
import { HonestStatus } from './honest-status.js';
import { Injector } from './injector.js';
import { Observer } from './observer.js';
import { Operator } from './operator.js';
import { Orchestrator } from './orchestrator.js';
import { Promises } from './promises.js';
import { Referee } from './referee.js';
import { lifeScheduleOf } from './schedule.js';
import { ELECTION_TIMEOUT_MS, type LifeSetup, lifeSetupOf } from './setup.js';
import { aimed } from './target.js';
import { Traffic } from './traffic.js';
import { unrestOf, usableMachines } from './unrest.js';
import { Upgrader } from './upgrader.js';
import { Watcher } from './watcher.js';

/** Everything that a life depends on. */
export interface LifePlan {
  readonly setup: LifeSetup;
  readonly faults: readonly LifeFault[];
}

const LOOK_MS = 250;
const LIVENESS_MS = 120_000;
const WATCHERS = 3;
/** After this time, a leader that has lost its quorum has stepped down. */
const SETTLED_MS = 2 * ELECTION_TIMEOUT_MS;
/** From this version on, the log has the time that leases have left. */
const CHECKPOINTS_VERSION = 2;
const SERVE_MS = 10_000;

export const simulator: Simulator<LifePlan> = { planOf: lifeOf, run: live };

function lifeOf(seed: number): LifePlan {
  const setup = lifeSetupOf(seed);
  return { setup, faults: lifeScheduleOf(setup) };
}

async function live(plan: LifePlan, trace: Trace | null = null): Promise<RunResult> {
  const { age, disaster, flags, founding, numbered = false, seed, voters } = plan.setup;
  const options: FleetOptions = { seed, voters, flags, founding, numbered };
  const results: RunResult[] = [];
  try {
    await withFleet(options, async (fleet) => {
      addMachines(fleet, plan.setup);
      if (trace !== null) traceFleet(fleet, trace);
      const begin = age && (await growOld(fleet, fleet.machines.slice(0, voters), age).catch(violationOf));
      if (begin instanceof Violation) return void results.push(failedBefore(seed, fleet, begin));
      const life = disaster === null ? new Life(fleet, plan, trace, begin) : new Disaster(fleet, plan, trace, disaster);
      results.push(await life.go());
    });
  } catch (error) {
    // The fleet reports the failure of a machine again at its end.
    if (results[0]?.violation == null) throw error;
  }
  return results[0] as RunResult;
}

/** Of a life that has not begun. */
function failedBefore(seed: number, { clock }: Fleet, { invariant, message }: Violation): RunResult {
  const nothing = { hash: 0, operations: 0, asked: 0, faults: new Map(), counted: new Map() };
  return { ...nothing, seed, violation: { invariant, message }, simulatedMs: clock.now, events: clock.events };
}

function traceFleet(fleet: Fleet, trace: Trace): void {
  const tell = (line: string): void => trace(`${Math.round(fleet.clock.now)} ${line}`);
  fleet.on('leader', ({ leader, term }) => tell(`member ${leader} leads term ${term}`));
  fleet.on('ends', ({ name }, why) => tell(`${name} ends: ${why}`));
  fleet.on('configuration', ({ memberId, name }, conf) =>
    tell(`${name}, member ${memberId}, applies ${JSON.stringify(conf)}`),
  );
}

class Life {
  private readonly injector: Injector;
  private readonly operator: Operator;
  private readonly orchestrator: Orchestrator;
  private readonly promises: Promises;
  private readonly referee: Referee;
  private readonly observer: Observer;
  private readonly damager: Damager;
  private readonly upgrader: Upgrader;
  private readonly caller: Caller;
  private readonly traffic: Traffic;
  private readonly watchers: Watcher[];
  /** The times of the plan count from here. */
  private readonly beganMs: number;
  private healed = false;
  private readonly injected = new Map<string, number>();

  constructor(
    private readonly fleet: Fleet,
    private readonly plan: LifePlan,
    private readonly trace: Trace | null,
    /** The entry after which the logs of an old fleet begin. */
    begin: SnapshotMeta | null,
  ) {
    const { setup } = plan;
    const referee = new Referee(fleet, setup.age ?? FOUNDING);
    if (begin !== null) for (const id of begin.confState.voters) referee.ledger.member(id).beginAt(begin);
    this.beganMs = fleet.clock.now;
    this.referee = referee;
    this.observer = new Observer(referee, setup.limits);
    this.promises = new Promises(fleet, referee);
    this.injector = new Injector(fleet, this.promises);
    this.operator = new Operator(fleet, this.promises, referee.losses);
    this.orchestrator = new Orchestrator(fleet, referee, this.promises);
    fleet.on('left', () => referee.count('members that left'));
    this.damager = new Damager(fleet, referee, this.operator, Random.of(setup.seed, 'damager'));
    this.upgrader = new Upgrader(fleet, referee, this.promises, setup.former.version);
    this.caller = new Caller(fleet, referee, this.promises);
    this.traffic = new Traffic(fleet, this.caller, referee, setup);
    const random = Random.of(setup.seed, 'watchers');
    this.watchers = Array.from({ length: WATCHERS }, (_, number) => new Watcher(fleet, referee, random, number));
  }

  async go(): Promise<RunResult> {
    await this.observer.during(() => this.play());
    return this.result();
  }

  private get healsAtMs(): number {
    return this.beganMs + this.plan.setup.safetyMs;
  }

  private async play(): Promise<void> {
    const { faults, setup } = this.plan;
    const { fleet } = this;
    for (const machine of fleet.machines) machine.start();
    if (setup.age !== null) this.referee.count('old fleets');
    new HonestStatus(fleet, this.referee).start();
    this.traffic.start();
    void this.traffic.writeLastingKeys();
    for (const watcher of this.watchers) watcher.start();
    void this.operator.removeUnproven();
    void this.operator.removeWiped();
    void this.operator.keepAddresses();
    for (const fault of faults) fleet.clock.after(fault.at, () => this.happens(fault));
    try {
      await this.runUntil(this.healsAtMs);
      this.healed = true;
      this.damager.stop();
      this.injector.heal();
      if (setup.numbered === true) this.orchestrator.scale(fleet.machines.length);
      this.upgrader.upgradeAll();
      this.tell(() => 'everything heals');
      await this.converge();
      await this.traffic.writes.expectReadable(fleet.machines);
      await expectTolerance(fleet, new DirectClient(fleet), usableMachines(fleet));
    } catch (error) {
      this.referee.checks.violation ??= violationOf(error as Error);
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
      case 'full-disk':
      case 'write-error':
      case 'ambush':
        this.injector.inject(fault);
        break;
      case 'stall':
        // Its operations get their time when they begin, so healing could not end it earlier.
        this.injector.inject({ ...fault, ms: Math.min(fault.ms, this.healsAtMs - this.fleet.clock.now) });
        break;
      case 'wipe':
      case 'damage':
      case 'damage-state':
        this.damager.inject(fault);
        break;
      case 'upgrade':
      case 'roll-back':
        this.upgrader.inject(fault);
        break;
      case 'scale':
        this.orchestrator.scale(fault.replicas);
        break;
      case 'lease':
        this.traffic.takeLease(fault.ttl, fault.renewsAfterMs);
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
      this.look();
      const { violation } = this.referee.checks;
      if (violation !== null) throw violation;
    }
  }

  private look(): void {
    const { checks, leaseEnds, versionGate } = this.referee;
    const { leader } = this.fleet;
    this.promises.look();
    if (this.plan.setup.numbered === true && this.plan.setup.calm) this.orchestrator.look();
    checks.guard(() => versionGate.look());
    const works = leader?.serves === true && this.promises.undisturbedMs > SETTLED_MS;
    if (works && this.fleet.leading.state.version >= CHECKPOINTS_VERSION) checks.guard(() => leaseEnds.passed(LOOK_MS));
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
    await rest(() => {
      if (!this.operator.rests) return 'the operator has not finished';
      const misplaced = this.plan.setup.numbered === true ? this.orchestrator.unrest() : null;
      return misplaced ?? unrestOf(this.fleet, this.referee.losses);
    });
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
        ['revisions compacted', Math.max(0, history.reference.compacted - (this.plan.setup.age?.revision ?? 0))],
        ...counted,
      ]),
    };
  }
}
