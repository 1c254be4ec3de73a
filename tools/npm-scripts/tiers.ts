// `npm test`, `npm run test:full` and `.ci/run`: runs the steps of a tier one after the other, and prints one summary.
// Steps never overlap, since the end-to-end tests have deadlines and there may be only two cores.

import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_SEED, testSeed } from '@understudy/testbed';
import { longFiles } from './src/long-parts.js';
import { ROOT } from './src/root.mjs';
import { SLOW_FILES } from './src/slow-files.js';
import { planTier } from './src/tier-plan.js';
import { runStep, type StepResult } from './src/tier-step.js';
import { formatCounts, formatDuration, total } from './src/tier-summary.js';

const RESULTS = join(ROOT, '.results');
/** Tests add a line for each thing that they miss. */
const LACKING = join(RESULTS, 'lacking.txt');

/** Runs a tier (`quick`, `full` or `ci`) and returns the exit code. The counts also go to `.results/<tier>.json`. */
export async function main([tier = '', ...args]: readonly string[]): Promise<number> {
  const plan = planTier(tier, args);
  if (!plan.ok) {
    console.error(plan.text);
    return 2;
  }
  if (process.env['TEST_SEED'] === 'random') process.env['TEST_SEED'] = String(randomInt(1, MAX_SEED));
  const seed = testSeed();
  const replay = `seed ${seed}; to replay: TEST_SEED=${seed} ${commandOf(tier, args)}`;
  // A run that is killed prints no summary.
  console.log(replay);
  mkdirSync(RESULTS, { recursive: true });
  const reportPath = join(RESULTS, `${tier}.json`);
  for (const path of [reportPath, LACKING]) rmSync(path, { force: true });
  process.env['LACKING_FILE'] = LACKING;

  const results: StepResult[] = [];
  for (const step of plan.steps) {
    console.log(`\n── ${step.name}`);
    results.push(await runStep(step, { root: ROOT, folder: RESULTS }));
  }
  const counts = total(results);
  writeFileSync(reportPath, `${JSON.stringify({ tier, seed, ...counts, steps: results }, null, 2)}\n`);

  console.log('');
  for (const { name, ok, durationMs, retried } of results) {
    console.log(`${ok ? '✔' : '✘'} ${name} (${formatDuration(durationMs)})`);
    for (const test of retried) console.log(`  retried after a timeout: ${test}`);
  }
  const lacking = existsSync(LACKING) ? readFileSync(LACKING, 'utf8').trim().split('\n') : [];
  for (const line of [...new Set(lacking)].sort()) console.log(`skipped: ${line}`);
  if (tier === 'quick' && args.length === 0) printDeferred(counts.deferred);
  console.log(replay);
  const isEmpty = counts.passed + counts.failed + counts.skipped === 0;
  if (isEmpty) console.log(`no test matches ${args.join(' ')}`);
  console.log(formatCounts(counts));
  return counts.failed === 0 && !isEmpty ? 0 : 1;
}

function commandOf(tier: string, args: readonly string[]): string {
  if (tier === 'ci') return '.ci/run';
  const command = tier === 'full' ? 'npm run test:full' : 'npm test';
  const words = args.map((arg) => (/^[\w./=-]+$/.test(arg) ? arg : JSON.stringify(arg)));
  return words.length === 0 ? command : `${command} -- ${words.join(' ')}`;
}

function printDeferred(slowTests: number): void {
  const long = longFiles(ROOT).filter((path) => !SLOW_FILES.includes(path));
  console.log(`left to CI (.ci/run): ${SLOW_FILES.length} slow files, and ${slowTests} slow tests of other files`);
  console.log(`left to the long tier (npm run test:full): ${long.length} files`);
}
