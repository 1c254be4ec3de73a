/** What the steps of a run share: its plan, its machines, its random numbers, and the record of what has happened. */
import type { AnyFleet } from '../machines/base-fleet.js';
import type { Fleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import type { VirtualClock } from '../virtual-clock.js';
import type { AnyPlan, Trace } from './simulator.js';

export type Totals = Pick<RunResult, 'operations' | 'asked'>;

export abstract class BaseSite<Plan extends AnyPlan = AnyPlan> {
  readonly setup: Plan['setup'];
  readonly faults = new Map<string, number>();
  readonly counted = new Map<string, number>();
  /** Each round has its own, so that a failing run can be shrunk. */
  random: Random;
  trace: Trace | null = null;

  constructor(
    readonly plan: Plan,
    readonly clock: VirtualClock,
  ) {
    this.setup = plan.setup;
    this.random = Random.of(plan.setup.seed, 'start');
  }

  abstract get totals(): Totals;

  /** Runs the steps on virtual time, and then ends every machine. */
  abstract simulate(steps: () => Promise<void>): Promise<void>;

  count(what: string, times = 1): void {
    this.counted.set(what, (this.counted.get(what) ?? 0) + times);
  }

  /** Counts and traces. */
  note(what: string): void {
    this.count(what);
    this.tell(what);
  }

  injected(fault: string, where: string): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
    this.tell(`${fault}: ${where}`);
  }

  tell(line: string): void {
    this.trace?.(`${Math.round(this.clock.now)} ${line}`);
  }
}

/** A site with a single fleet. */
export abstract class FleetSite<Plan extends AnyPlan = AnyPlan, F extends AnyFleet = Fleet> extends BaseSite<Plan> {
  constructor(
    plan: Plan,
    readonly fleet: F,
  ) {
    super(plan, fleet.clock);
  }

  simulate(steps: () => Promise<void>): Promise<void> {
    return this.fleet.simulate(steps);
  }
}
