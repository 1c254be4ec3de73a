// A run of the long tier, part by part. It continues after a part that fails, and resumes an earlier run.
import { describeParts, isPartName, needsIdleMachine, PART_NAMES, type PartName } from './long-parts.js';
import type { PartResult, PartResults } from './part-results.js';
import type { StepResult } from './tier-step.js';
import { total } from './tier-summary.js';

export const FRESH = '--fresh';

export interface LongRun {
  readonly results: PartResults;
  readonly commit: string;
  readonly seed: number;
  /** These parts run one after the other, beside the rest. */
  readonly isBackground: (part: PartName) => boolean;
  readonly runPart: (part: PartName) => Promise<readonly StepResult[]>;
}

/** Undefined if each argument is a part or `--fresh`. */
export function usageError(args: readonly string[]): string | undefined {
  const unknown = args.find((arg) => arg !== FRESH && !isPartName(arg));
  if (unknown === undefined) return undefined;
  return `the long tier has no part '${unknown}'; give ${FRESH} to repeat all parts, or some of:\n${describeParts()}`;
}

/** Without arguments, a part that has passed keeps its result. Named parts always run, and with `--fresh` all do. */
export async function runParts(run: LongRun, args: readonly string[]): Promise<PartResult[]> {
  const named = [...new Set(args.filter(isPartName))];
  const parts = named.length > 0 ? named : PART_NAMES;
  // All at once, so that the run resumes with the rest if it is interrupted.
  if (args.length > 0) for (const part of parts) run.results.delete(part);
  const shared = parts.filter((part) => !needsIdleMachine(part));
  const queues = [shared.filter(run.isBackground), shared.filter((part) => !run.isBackground(part))];
  const results = await Promise.all(queues.map((queue) => runInOrder(run, queue)));
  return [...results.flat(), ...(await runInOrder(run, parts.filter(needsIdleMachine)))];
}

async function runInOrder(run: LongRun, parts: readonly PartName[]): Promise<PartResult[]> {
  const results: PartResult[] = [];
  for (const part of parts) {
    const earlier = run.results.get(part);
    results.push(earlier?.outcome === 'passed' ? earlier : await runAndSave(run, part));
  }
  return results;
}

async function runAndSave({ results, commit, seed, runPart }: LongRun, part: PartName): Promise<PartResult> {
  const steps = await runPart(part);
  const durationMs = steps.reduce((sum, step) => sum + step.durationMs, 0);
  const minutes = Number((durationMs / 60_000).toFixed(1));
  const result = { part, outcome: outcomeOf(steps), commit, seed, minutes, ...total(steps) };
  results.save(result);
  return result;
}

function outcomeOf(steps: readonly StepResult[]): PartResult['outcome'] {
  if (steps.some(({ ok }) => !ok)) return 'failed';
  return steps.some(({ unexpectedSkips }) => unexpectedSkips.length > 0) ? 'incomplete' : 'passed';
}
