/** All scenarios by their names, and the verdict on an outcome. */
import { type Outcome, seconds } from './outcome.js';
import { MANUAL_SCENARIOS } from './scenarios/manual.js';
import { MEMORY_SCENARIOS } from './scenarios/memory.js';
import { randomSequence } from './scenarios/random-sequence.js';
import { RUNBOOK_SCENARIOS } from './scenarios/runbooks.js';
import { SCALING_AND_RESTARTS } from './scenarios/scaling-and-restarts.js';
import type { Scenario } from './scenarios/scenario.js';
import { WHOLE_RELEASE_SCENARIOS } from './scenarios/whole-release.js';

const NAMED = [
  ...MANUAL_SCENARIOS,
  ...RUNBOOK_SCENARIOS,
  ...WHOLE_RELEASE_SCENARIOS,
  ...SCALING_AND_RESTARTS,
  ...MEMORY_SCENARIOS,
];
const MAX_GAP_MS = 2000;

/** These take long, and run only when they are named. */
export const MEMORY_NAMES = MEMORY_SCENARIOS.map(({ name }) => name);
export const SCENARIO_NAMES = NAMED.map(({ name }) => name).filter((name) => !MEMORY_NAMES.includes(name));

export function seedNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => randomSequence(index + 1).name);
}

export function scenarioOf(name: string): Scenario {
  const [, seed] = /^seed-([1-9]\d*)$/.exec(name) ?? [];
  const scenario = seed === undefined ? NAMED.find((one) => one.name === name) : randomSequence(Number(seed));
  if (scenario !== undefined) return scenario;
  throw new Error(
    `there is no scenario "${name}"; there are ${NAMED.map((one) => one.name).join(', ')}, and seed-NUMBER`,
  );
}

/** What must never happen, however busy the machine is. */
export function faultsOf(outcome: Outcome): string[] {
  const expected = { lost: 0, clusters: 1, personSteps: 0, crashes: 0, ...scenarioOf(outcome.name).expected };
  if (outcome.split !== null) return [`two clusters were ready: ${outcome.split}`];
  if (outcome.problem !== null) return [outcome.problem];
  return Object.entries(expected).flatMap(([name, wanted]) => {
    const found = outcome[name as keyof typeof expected];
    return found === wanted ? [] : [`${name}: ${found}, not ${wanted}`];
  });
}

export function stallsOf({ longestGapMs }: Outcome): string[] {
  return longestGapMs < MAX_GAP_MS ? [] : [`no write for ${seconds(longestGapMs)}`];
}
