// `npm test`, `npm run test:full` and `.ci/run`: runs the steps of a tier one after the other, and prints one summary.
// Steps never overlap, since the end-to-end tests have deadlines and there may be only two cores.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './src/root.mjs';
import { runStep, type Step, type StepResult } from './src/tier-step.js';
import { formatCounts, formatDuration, total } from './src/tier-summary.js';

const RESULTS = join(ROOT, '.results');
/** Tests add a line for each thing that they miss. */
const LACKING = join(RESULTS, 'lacking.txt');

const vitest = (tier: string, ...args: string[]): Pick<Step, 'bin' | 'args' | 'env'> => ({
  bin: 'vitest',
  args: ['run', '--config', 'vitest.config.ts', ...args],
  env: {
    UNDERSTUDY_TIER: tier,
    LACKING_FILE: LACKING,
    TESTED_SERVER: join(ROOT, 'dist', 'understudy.js'),
    TESTED_CTL: join(ROOT, 'dist', 'understudyctl.js'),
  },
});

/** Some long end-to-end tests check durations, and a campaign of the simulator has a thread for each of two cores. */
const ONE_BY_ONE = '--no-file-parallelism';

const QUICK: readonly Step[] = [
  { name: 'format and lint', bin: 'biome', args: ['check', '.'] },
  { name: 'layers', bin: 'tsx', args: ['tools/repo-checks/layers.ts'] },
  { name: 'types', bin: 'tsc', args: ['--build'] },
  { name: 'unit tests', ...vitest('unit'), counted: true },
  { name: 'end-to-end tests', ...vitest('e2e'), counted: true },
];
const PACKAGES: readonly Step[] = [
  { name: 'unused code', bin: 'knip', args: [] },
  { name: 'packages as published', bin: 'tsx', args: ['tools/repo-checks/publish.ts'] },
];

const TIERS: Readonly<Record<string, readonly Step[]>> = {
  quick: QUICK,
  full: [
    ...PACKAGES,
    { name: 'long tests', ...vitest('full-unit', '--project=packages'), counted: true },
    { name: 'long simulations', ...vitest('full-unit', '--project=@understudy/simulator', ONE_BY_ONE), counted: true },
    { name: 'long end-to-end tests', ...vitest('full-e2e', ONE_BY_ONE), counted: true },
  ],
  ci: [
    ...QUICK,
    ...PACKAGES,
    { name: 'some long tests', ...vitest('ci-unit'), counted: true },
    { name: 'some long end-to-end tests', ...vitest('ci-e2e', ONE_BY_ONE), counted: true },
  ],
};

/**
 * Runs a tier (`quick`, `full` or `ci`) and returns the exit code. With further arguments, which go to vitest, it runs only
 * the tests that they select. The counts also go to `.results/<tier>.json`.
 */
export async function main([tier = '', ...filter]: readonly string[]): Promise<number> {
  const steps = filter.length === 0 ? TIERS[tier] : TIERS[tier]?.flatMap((step) => filtered(step, filter));
  if (steps === undefined) {
    console.error(`unknown tier '${tier}'; one of: ${Object.keys(TIERS).join(', ')}`);
    return 2;
  }
  mkdirSync(RESULTS, { recursive: true });
  const reportPath = join(RESULTS, `${tier}.json`);
  for (const path of [reportPath, LACKING]) rmSync(path, { force: true });

  const results: StepResult[] = [];
  for (const step of steps) {
    console.log(`\n── ${step.name}`);
    results.push(await runStep(step, { root: ROOT, folder: RESULTS }));
  }
  const counts = total(results);
  writeFileSync(reportPath, `${JSON.stringify({ tier, ...counts, steps: results }, null, 2)}\n`);

  console.log('');
  for (const { name, ok, durationMs, passedAgain } of results) {
    console.log(`${ok ? '✔' : '✘'} ${name} (${formatDuration(durationMs)})`);
    for (const test of passedAgain) console.log(`  passed only at the second attempt: ${test}`);
  }
  const lacking = existsSync(LACKING) ? readFileSync(LACKING, 'utf8').trim().split('\n') : [];
  for (const line of [...new Set(lacking)].sort()) console.log(`skipped: ${line}`);
  const isEmpty = counts.passed + counts.failed + counts.skipped === 0;
  if (isEmpty) console.log(`no test matches ${filter.join(' ')}`);
  console.log(formatCounts(counts));
  return counts.failed === 0 && !isEmpty ? 0 : 1;
}

function filtered(step: Step, filter: readonly string[]): Step[] {
  return step.counted === true ? [{ ...step, args: [...step.args, ...filter] }] : [];
}
