// `npm test`, `npm run test:full` and `.ci/run`: runs the steps of a tier one after the other, and prints one summary.
// Steps never overlap, since the end-to-end tests have deadlines and there may be only two cores.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './src/root.mjs';
import { runStep, type Step, type StepResult } from './src/tier-step.js';
import { formatDuration, summarize } from './src/tier-summary.js';

const vitest = (tier: string, ...args: string[]): Pick<Step, 'bin' | 'args' | 'env'> => ({
  bin: 'vitest',
  args: ['run', '--config', 'vitest.config.ts', ...args],
  env: {
    UNDERSTUDY_TIER: tier,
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

/** Runs a tier (`quick`, `full` or `ci`) and returns the exit code. The counts also go to `.results/<tier>.json`. */
export async function main(args: readonly string[]): Promise<number> {
  const tier = args[0] ?? '';
  const steps = TIERS[tier];
  if (steps === undefined) {
    console.error(`unknown tier '${tier}'; one of: ${Object.keys(TIERS).join(', ')}`);
    return 2;
  }
  const folder = join(ROOT, '.results');
  mkdirSync(folder, { recursive: true });
  const reportPath = join(folder, `${tier}.json`);
  rmSync(reportPath, { force: true });

  const results: StepResult[] = [];
  for (const step of steps) {
    console.log(`\n── ${step.name}`);
    results.push(await runStep(step, { root: ROOT, folder }));
  }
  const summary = summarize(results);
  writeFileSync(reportPath, `${JSON.stringify({ tier, ...summary }, null, 2)}\n`);

  console.log('');
  for (const { name, ok, durationMs, passedAgain } of results) {
    console.log(`${ok ? '✔' : '✘'} ${name} (${formatDuration(durationMs)})`);
    for (const test of passedAgain) console.log(`  passed only at the second attempt: ${test}`);
  }
  console.log(`${summary.passed} passed, ${summary.failed} failed`);
  return summary.failed === 0 ? 0 : 1;
}
