/** Metrics of the automatic membership: actions, actions held back, alarms, and failures that can be survived. */
import type { PlanStats } from '@understudy/cluster/internal/ladder';
import { Counter, Gauge, Registry } from 'prom-client';

export class LadderMetrics {
  readonly registry = new Registry();
  readonly #actions: Counter<'action' | 'outcome'>;
  #plan: PlanStats | null = null;

  constructor() {
    const registers = [this.registry];
    this.#actions = new Counter({
      name: 'understudy_ladder_actions_total',
      help: 'Actions of the automation, by "action" and "outcome": done, dropped (the cluster had changed), refused or failed.',
      labelNames: ['action', 'outcome'],
      registers,
    });
    const plan = (): PlanStats | null => this.#plan;
    const counts = (
      name: string,
      help: string,
      label: 'reason' | 'alarm',
      read: (of: PlanStats) => PlanStats['holds'],
    ) =>
      new Gauge({
        name,
        help,
        labelNames: [label],
        registers,
        collect() {
          this.reset();
          const of = plan();
          if (of !== null) for (const [key, count] of read(of)) this.set({ [label]: key }, count);
        },
      });
    counts(
      'understudy_ladder_holds',
      'On the leader, the actions that wait, by "reason".',
      'reason',
      ({ holds }) => holds,
    );
    counts(
      'understudy_ladder_alarms',
      'On the leader, the raised alarms of the automation, by "alarm".',
      'alarm',
      ({ alarms }) => alarms,
    );
    new Gauge({
      name: 'understudy_ladder_slack',
      help: 'On the leader, the voters that answer minus the quorum; negative without a quorum.',
      labelNames: [],
      registers,
      collect() {
        const of = plan();
        if (of === null) this.remove();
        else this.set(of.slack);
      },
    });
  }

  countAction(action: string, outcome: string): void {
    this.#actions.inc({ action, outcome });
  }

  /** To be called after each plan; with null if this member does not lead. */
  planned(stats: PlanStats | null): void {
    this.#plan = stats;
  }
}
