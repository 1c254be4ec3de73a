// The steps of each tier: `npm test`, `npm run test:full` and `.ci/run`.
import { join } from 'node:path';
import { describeParts, isPartName, longFiles, PART_NAMES, type PartName, partOf } from './long-parts.js';
import { ROOT } from './root.mjs';
import type { Step } from './tier-step.js';

export type Plan =
  | { readonly ok: true; readonly steps: readonly Step[] }
  | { readonly ok: false; readonly text: string };

/** Some long end-to-end tests check durations, and a campaign of the simulator has a thread for each of two cores. */
const ONE_BY_ONE = '--no-file-parallelism';
const NEEDS_THE_MACHINE = /\/e2e\/|^tools\/simulator\//;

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

// There are more workers than cores: some unit tests wait for a while, and end-to-end tests wait more than they work.
const UNIT_AND_E2E = [
  vitest('unit tests', 'default', UNIT, '--maxWorkers=3'),
  vitest('end-to-end tests', 'default', E2E, '--maxWorkers=5'),
];
const QUICK = [
  ...CHECKS,
  vitest('unit tests', 'quick', UNIT, NOT_SLOW, '--maxWorkers=4'),
  vitest('end-to-end tests', 'quick', E2E, NOT_SLOW, '--maxWorkers=5'),
];
const CI = [
  ...CHECKS,
  ...UNIT_AND_E2E,
  ...PACKAGES,
  vitest('some long tests', 'ci-long', UNIT),
  vitest('some long end-to-end tests', 'ci-long', E2E, ONE_BY_ONE),
];

/** `args` of `quick` go to vitest, and select among the slow files too. Those of `full` are the names of parts. */
export function planTier(tier: string, args: readonly string[]): Plan {
  if (tier === 'full') return planParts(args.length === 0 ? PART_NAMES : args);
  if (tier === 'ci') return { ok: true, steps: CI };
  if (tier !== 'quick') return { ok: false, text: `unknown tier '${tier}'; one of: quick, full, ci` };
  return { ok: true, steps: args.length === 0 ? QUICK : UNIT_AND_E2E.map((step) => selecting(step, args)) };
}

function planParts(names: readonly string[]): Plan {
  if (!names.every(isPartName)) {
    const unknown = names.find((name) => !isPartName(name));
    return { ok: false, text: `the long tier has no part '${unknown}'; its parts are:\n${describeParts()}` };
  }
  const paths = longFiles(ROOT);
  return { ok: true, steps: names.flatMap((part) => stepsOfPart(part, paths)) };
}

function stepsOfPart(part: PartName, paths: readonly string[]): Step[] {
  const files = paths.filter((path) => partOf(path) === part);
  const alone = files.filter((path) => NEEDS_THE_MACHINE.test(path));
  const together = files.filter((path) => !alone.includes(path));
  return [
    ...(part === 'packages' ? PACKAGES : []),
    ...(together.length > 0 ? [{ ...vitest(part, 'all'), files: together }] : []),
    ...(alone.length > 0 ? [{ ...vitest(`${part} one by one`, 'all', ONE_BY_ONE), files: alone }] : []),
  ];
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
