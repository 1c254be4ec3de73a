// Runs the steps of a test tier one after the other, and prints one summary.
// Only background steps overlap with others, since end-to-end tests have deadlines and there may be only two cores.

import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_SEED, type Size, testSeed } from '@understudy/testbed';
import { longFiles, type PartName } from './src/long-parts.js';
import { FRESH, runParts, usageError } from './src/long-run.js';
import { formatTable, PartResults } from './src/part-results.js';
import { ROOT } from './src/root.mjs';
import { SLOW_FILES } from './src/slow-files.js';
import { CI_STEPS, quickSteps, runsInBackground, stepsOfPart } from './src/tier-plan.js';
import { runStep, type Step, type StepResult } from './src/tier-step.js';
import { type Counts, formatCounts, formatDuration, total } from './src/tier-summary.js';

const RESULTS = join(ROOT, '.results');
/** Tests add a line for each thing that they miss. */
const LACKING = join(RESULTS, 'lacking.txt');
/** For `.ci/check-skips`. */
const UNEXPECTED_SKIPS = join(RESULTS, 'unexpected-skips.txt');
/** For the nightly workflow. */
const RETRIED = join(RESULTS, 'retried.txt');
/** For each step. */
const MAX_LISTED_FAILURES = 10;

interface TierRun {
  readonly steps: readonly StepResult[];
  /** With those of the parts that an earlier run has passed. */
  readonly counts: Counts;
  /** Lines for the summary. */
  readonly notes: readonly string[];
}

interface Tier {
  readonly command: string;
  readonly usageError?: (args: readonly string[]) => string | undefined;
  readonly run: (args: readonly string[]) => Promise<TierRun>;
}

const TIERS: Readonly<Record<'quick' | 'ci' | 'long' | 'full', Tier>> = {
  quick: { command: 'npm test', run: runQuick },
  ci: { command: '.ci/run', run: () => runSteps(CI_STEPS) },
  long: { command: 'npm run test:long', usageError, run: (args) => runLong('smallest', args) },
  full: { command: 'npm run test:full', usageError, run: (args) => runLong('full', args) },
};

/** Runs a tier and returns the exit code. The counts also go to `.results/<tier>.json`. */
export async function main([name, ...args]: readonly [keyof typeof TIERS, ...string[]]): Promise<number> {
  const tier = TIERS[name];
  const error = tier.usageError?.(args);
  if (error !== undefined) {
    console.error(error);
    return 2;
  }
  if (process.env['TEST_SEED'] === 'random') process.env['TEST_SEED'] = String(randomInt(1, MAX_SEED));
  const seed = testSeed();
  const replay = `seed ${seed}; to replay: TEST_SEED=${seed} ${commandOf(tier, args)}`;
  // A run that is killed prints no summary.
  console.log(replay);
  mkdirSync(RESULTS, { recursive: true });
  const reportPath = join(RESULTS, `${name}.json`);
  for (const path of [reportPath, LACKING, UNEXPECTED_SKIPS, RETRIED]) rmSync(path, { force: true });
  process.env['LACKING_FILE'] = LACKING;

  const { steps, counts, notes } = await tier.run(args);
  writeFileSync(reportPath, `${JSON.stringify({ tier: name, seed, ...counts, steps }, null, 2)}\n`);
  writeFileSync(UNEXPECTED_SKIPS, steps.flatMap(({ unexpectedSkips }) => unexpectedSkips).join('\n'));
  writeFileSync(RETRIED, steps.flatMap(({ retried }) => retried).join('\n'));

  printSteps(steps);
  for (const line of [...notes, replay]) console.log(line);
  const isEmpty = counts.passed + counts.failed + counts.skipped === 0;
  if (isEmpty) console.log(`no test matches ${args.join(' ')}`);
  console.log(formatCounts(counts));
  return counts.failed === 0 && !isEmpty ? 0 : 1;
}

async function runSteps(plan: readonly Step[]): Promise<TierRun> {
  const steps: StepResult[] = [];
  for (const step of plan) {
    console.log(`\n── ${step.name}`);
    steps.push(await runStep(step, { root: ROOT, folder: RESULTS }));
  }
  return { steps, counts: total(steps), notes: [] };
}

async function runQuick(args: readonly string[]): Promise<TierRun> {
  const run = await runSteps(quickSteps(args));
  if (args.length > 0) return run;
  const notes = [
    `left to CI (${TIERS.ci.command}): ${SLOW_FILES.length} slow files, and ${run.counts.deferred} slow tests of other files`,
    `left to the long tier (${TIERS.long.command}): ${longFiles(ROOT).length} files`,
  ];
  return { ...run, notes };
}

async function runLong(size: Size, args: readonly string[]): Promise<TierRun> {
  const ran = new Map<PartName, readonly StepResult[]>();
  const runPart = async (part: PartName): Promise<readonly StepResult[]> => {
    const { steps } = await runSteps(stepsOfPart(part, size, longFiles(ROOT)));
    ran.set(part, steps);
    return steps;
  };
  const results = new PartResults(join(RESULTS, 'parts', size));
  const isBackground = (part: PartName): boolean => runsInBackground(part, size);
  const startedAt = Date.now();
  const parts = await runParts({ results, commit: currentCommit(), seed: testSeed(), isBackground, runPart }, args);
  const notes = ['', formatTable(parts), `this run took ${formatDuration(Date.now() - startedAt)}`];
  if (ran.size < parts.length)
    notes.push(`${parts.length - ran.size} of these results are from earlier runs; ${FRESH} repeats all parts`);
  return { steps: [...ran.values()].flat(), counts: total(parts), notes };
}

function currentCommit(): string {
  const git = spawnSync('git', ['describe', '--always', '--dirty', '--exclude=*'], { cwd: ROOT, encoding: 'utf8' });
  return git.status === 0 ? git.stdout.trim() : 'unknown';
}

function commandOf({ command }: Tier, args: readonly string[]): string {
  const words = args.map((arg) => (/^[\w./=-]+$/.test(arg) ? arg : JSON.stringify(arg)));
  return words.length === 0 ? command : `${command} -- ${words.join(' ')}`;
}

function printSteps(steps: readonly StepResult[]): void {
  console.log('');
  for (const { name, ok, durationMs, failures, retried } of steps) {
    console.log(`${ok ? '✔' : '✘'} ${name} (${formatDuration(durationMs)})`);
    for (const test of retried) console.log(`  retried after a timeout: ${test}`);
    for (const failure of failures.slice(0, MAX_LISTED_FAILURES)) console.log(`  failed: ${failure}`);
    if (failures.length > MAX_LISTED_FAILURES) console.log(`  and ${failures.length - MAX_LISTED_FAILURES} more`);
  }
  const lacking = existsSync(LACKING) ? readFileSync(LACKING, 'utf8').trim().split('\n') : [];
  for (const line of [...new Set(lacking)].sort()) console.log(`skipped: ${line}`);
}
