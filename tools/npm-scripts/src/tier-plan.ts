// The steps of each tier: `npm test`, `.ci/run`, and the long tier in its two sizes.
import { join } from 'node:path';
import type { Size } from '@understudy/testbed';
import { type PartName, partOf } from './long-parts.js';
import { ROOT } from './root.mjs';
import type { Step } from './tier-step.js';

/** Some long end-to-end tests check durations, and a campaign of the simulator has a thread for each of two cores. */
const ONE_BY_ONE = '--no-file-parallelism';
const NEEDS_THE_MACHINE = /\/e2e\/|^tools\/simulator\//;
/** The exceptions, which run two at a time: they have one thread, or they check no duration and build nothing. */
const SHARES_THE_MACHINE = [
  /^tools\/simulator\/test\/(coverage|ladder|scaled-lives|shrink|standbys)\./,
  /^apps\/server\/test\/e2e\/(bootstrap|join-by-name|lost-zone|pod-operations|pods|replace-all|\w+-races)\./,
  /^apps\/console\/test\/e2e\/(cluster|confirmations|keys|operations|reach)\./,
  /\/e2e\/(flapping-voter|member-faults|small-volume|killed-offline|manual-\w+|certificates|tokens|etcdctl|fuzz)\./,
  /^packages\/embedded\/test\/e2e\/(generations|kept-data)\./,
];
/** They only compute, on virtual time, while most other parts wait. */
const SIMULATED: readonly PartName[] = ['lives', 'mutants', 'simulator', 'scenarios'];

const CHECKS: readonly Step[] = [
  { name: 'format and lint', bin: 'biome', args: ['check', '.'] },
  { name: 'layers', bin: 'tsx', args: ['tools/repo-checks/layers.ts'] },
  {
    name: 'generated files',
    bin: 'tsx',
    args: ['--conditions=@understudy/source', 'apps/server/scripts/generate.ts', '--check'],
  },
  { name: 'types', bin: 'tsc', args: ['--build'] },
];
const PACKAGES: readonly Step[] = [
  { name: 'unused code', bin: 'knip', args: [] },
  { name: 'packages as published', bin: 'tsx', args: ['tools/repo-checks/publish.ts'] },
];
const UNIT = '--project=!e2e';
const E2E = '--project=e2e';
const NOT_SLOW = '--tagsFilter=!slow';

// There are more workers than cores, since tests also wait. The slow end-to-end files keep two cores busy with three
// workers. More workers would only slow each server down, until members miss their heartbeats.
const UNIT_AND_E2E = [
  vitest('unit tests', 'default', UNIT, '--maxWorkers=3'),
  vitest('end-to-end tests', 'default', E2E, '--maxWorkers=3'),
];
const QUICK = [
  ...CHECKS,
  withoutWarnings(quick('unit tests', UNIT, '--maxWorkers=4')),
  quick('end-to-end tests', E2E, '--maxWorkers=5'),
];
export const CI_STEPS: readonly Step[] = [
  ...CHECKS,
  ...UNIT_AND_E2E,
  ...PACKAGES,
  atSize('smallest', vitest('some long tests', 'ci-long', UNIT)),
  atSize('smallest', vitest('some long end-to-end tests', 'ci-long', E2E, ONE_BY_ONE)),
];

/** `args` go to vitest, and select among the slow files too. */
export function quickSteps(args: readonly string[]): readonly Step[] {
  return args.length === 0 ? QUICK : UNIT_AND_E2E.map((step) => selecting(step, args));
}

/** `paths` are the files of all parts. */
export function stepsOfPart(part: PartName, size: Size, paths: readonly string[]): Step[] {
  const files = paths.filter((path) => partOf(path) === part);
  return [
    { ...vitest(part, 'full'), files: files.filter((path) => !runsAlone(path)) },
    { ...vitest(`${part} one by one`, 'full', ONE_BY_ONE), files: files.filter(runsAlone) },
  ]
    .filter((step) => step.files.length > 0)
    .map((step) => atSize(size, { ...step, background: runsInBackground(part, size) }));
}

/** At the full size, a campaign needs both cores to end within its timeout. */
export function runsInBackground(part: PartName, size: Size): boolean {
  return size === 'smallest' && SIMULATED.includes(part);
}

function runsAlone(path: string): boolean {
  return NEEDS_THE_MACHINE.test(path) && !SHARES_THE_MACHINE.some((pattern) => pattern.test(path));
}

function atSize(size: Size, step: Step): Step {
  return { ...step, env: { ...step.env, TEST_SIZE: size } };
}

/** Tests of failures provoke process warnings. Listeners still get them, and CI prints them. */
function withoutWarnings(step: Step): Step {
  return { ...step, env: { ...step.env, NODE_NO_WARNINGS: '1' } };
}

/** The words before the first flag are parts of paths. */
function selecting(step: Step, args: readonly string[]): Step {
  const firstFlag = args.findIndex((arg) => arg.startsWith('-'));
  const files = firstFlag === -1 ? args : args.slice(0, firstFlag);
  // Vitest refuses an option that is given twice.
  const setsWorkers = (arg: string): boolean => /^--max-?workers/i.test(arg);
  const defaults = args.some(setsWorkers) ? step.args.filter((arg) => !setsWorkers(arg)) : step.args;
  return { ...step, args: [...defaults, ...args.slice(files.length)], files };
}

function quick(name: string, ...flags: string[]): Step {
  return { ...atSize('smallest', vitest(name, 'quick', NOT_SLOW, ...flags)), quiet: true };
}

function vitest(name: string, tier: string, ...flags: string[]): Step {
  return {
    name,
    bin: 'vitest',
    args: ['run', '--config', 'vitest.config.ts', ...flags],
    env: {
      UNDERSTUDY_TIER: tier,
      TESTED_SERVER: join(ROOT, 'dist', 'understudy.js'),
      TESTED_CTL: join(ROOT, 'dist', 'understudyctl.js'),
    },
    counted: true,
  };
}
