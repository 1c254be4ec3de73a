/** A fleet with an operator, whose ladder is checked. Random and scripted runs use it. */
import type { Plan } from '@understudy/membership';
import type { Fleet } from '../machines/fleet.js';
import { Violation } from '../violation.js';
import { Intent } from './intent.js';
import { LadderOperator } from './ladder-operator.js';
import { openCommands, openRepairs } from './open-work.js';
import { PlanChecker } from './plan-checker.js';

/** Longer than a failover takes to begin. */
const IDLE_MS = 25_000;
const SETTLE_MS = 15 * 60_000;

export class CheckedFleet {
  readonly intent = new Intent();
  readonly operator: LadderOperator;
  readonly checker: PlanChecker;

  /** No machine may have started yet. */
  constructor(
    readonly fleet: Fleet,
    onPlan: (planned: Plan) => void = () => {},
  ) {
    this.operator = new LadderOperator(fleet, this.intent);
    this.checker = new PlanChecker(fleet, this.intent, onPlan);
  }

  /** Advances the time; throws the first violation. */
  async run(ms: number): Promise<void> {
    await this.fleet.run(ms);
    if (this.checker.violation !== null) throw this.checker.violation;
  }

  /** Runs until the leader is idle and every possible repair is done, or until there is no leader. */
  settle(): Promise<void> {
    const { fleet } = this;
    return this.finish('repairs-finish', () => openRepairs(fleet.view, fleet.plan, fleet.leading.ladder.policy.policy));
  }

  /** The same for accepted commands. All machines must run, and the policy must hold nothing back. */
  finishCommands(): Promise<void> {
    return this.finish('commands-finish', () => openCommands(this.fleet.view, this.fleet.plan));
  }

  private async finish(invariant: string, openWork: () => string[]): Promise<void> {
    const { checker, fleet } = this;
    const untilMs = fleet.clock.now + SETTLE_MS;
    for (;;) {
      await this.run(IDLE_MS);
      const open = fleet.leader === null ? [] : openWork();
      if (open.length === 0 && fleet.clock.now - checker.activeAtMs >= IDLE_MS) return;
      if (fleet.clock.now < untilMs) continue;
      throw open.length > 0
        ? new Violation(invariant, open.join('; '))
        : new Violation('becomes-idle', fleet.describe());
    }
  }
}
