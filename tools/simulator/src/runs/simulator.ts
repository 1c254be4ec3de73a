/** The interface between a campaign and its runs: a plan for each seed, and a result. */
import type { RunResult } from '../run.js';

/** Plain data; each of its faults can be removed independently. */
export interface AnyPlan {
  readonly setup: { readonly seed: number };
  readonly faults: readonly { readonly at: number }[];
}

/** In a plan of rounds, each is one entry of `faults`. They run one after the other. */
export interface PlannedRound {
  /** Its position in the original plan. */
  readonly at: number;
  readonly seed: number;
}

export type Trace = (line: string) => void;

export interface Simulator<P extends AnyPlan = AnyPlan> {
  planOf(seed: number): P;
  run(plan: P, trace?: Trace | null): RunResult | Promise<RunResult>;
}
