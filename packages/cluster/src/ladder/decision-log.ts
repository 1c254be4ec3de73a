/** The last decisions of this leader, for operators; each is also logged and counted. */
import type { Action, AlarmAction } from '@understudy/membership';
import type { Logger } from '../runtime/logger.js';

/**
 * `dropped`: the cluster had changed since the plan. `refused`: the cluster refused it. `failed`: the outcome is
 * unknown.
 */
export type ActionOutcome = 'done' | 'dropped' | 'refused' | 'failed';

export interface LoggedDecision {
  /** Milliseconds since 1970. */
  readonly timeMs: number;
  readonly term: number;
  readonly type: Action['type'];
  readonly text: string;
  readonly outcome: ActionOutcome;
  /** The error, or the reason why it was refused or dropped; empty if it is done. */
  readonly detail: string;
  /** The index of the resulting configuration; 0 if it did not change. */
  readonly configIndex: number;
  /** The alarm that the decision raises or clears, if any. */
  readonly alarm?: Pick<AlarmAction, 'alarm' | 'raised'>;
}

/** Statistics of the last plan; only a leader has one. */
export interface PlanStats {
  readonly slack: number;
  /** Counts by reason. */
  readonly holds: ReadonlyMap<string, number>;
  /** Counts by kind. */
  readonly alarms: ReadonlyMap<string, number>;
}

/** Receives what the leader plans and does, for metrics. */
export interface LadderObserver {
  countAction(action: string, outcome: string): void;
  /** Called after each plan; with null if this member does not lead. */
  planned(stats: PlanStats | null): void;
}

const KEPT = 100;

export class DecisionLog {
  /** Called for each decision that is kept. */
  onDecision: ((decision: LoggedDecision) => void) | null = null;
  readonly #logger: Logger;
  readonly #metrics: LadderObserver | undefined;
  /** The oldest is overwritten; `#next` is where. */
  readonly #ring: LoggedDecision[] = [];
  #next = 0;

  constructor(logger: Logger, metrics: LadderObserver | undefined) {
    this.#logger = logger;
    this.#metrics = metrics;
  }

  /** A decision that fails like the one before is only counted, not kept or logged again. */
  add(decision: LoggedDecision): void {
    const { type, text, outcome, detail, term, configIndex } = decision;
    this.#metrics?.countAction(type, outcome);
    const last = this.#ring.at(this.#next - 1);
    const isRepeated = last?.type === type && last.outcome === outcome && last.detail === detail && last.term === term;
    if (isRepeated && outcome !== 'done') return;
    this.#ring[this.#next] = decision;
    this.#next = (this.#next + 1) % KEPT;
    this.onDecision?.(decision);
    const fields = { action: type, outcome, term, ...(configIndex === 0 ? {} : { configIndex }) };
    if (outcome === 'done') this.#logger.info(fields, `ladder: ${text}`);
    else this.#logger.warn({ ...fields, detail }, `ladder: ${text}`);
  }

  /** Oldest first. */
  list(): LoggedDecision[] {
    return [...this.#ring.slice(this.#next), ...this.#ring.slice(0, this.#next)];
  }
}
