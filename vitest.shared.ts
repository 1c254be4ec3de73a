// One vitest configuration for every package: sources are used directly (only end-to-end tests need a build).
// UNDERSTUDY_TIER picks one of `TIERS`; without it everything runs but `*.long.test.ts`.
import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig, type ViteUserConfig } from 'vitest/config';
import { SLOW_FILES } from './tools/npm-scripts/src/slow-files.js';
import { SoonestFailure } from './tools/npm-scripts/src/soonest-failure.js';

const LONG = 'test/**/*.long.test.ts';
const E2E = 'test/e2e/**/*.test.ts';
const EVERY = 'test/**/*.test.ts';

/**
 * Of the long tier, what shows most in a few minutes: every kind of fault of the simulator, what chaos does to the core,
 * and on real processes a power cut and the replacement of every voter.
 */
const CI_UNIT = 'test/{coverage,safety}.long.test.ts';
const CI_E2E = 'test/e2e/{power-cut,replace-all}.long.test.ts';

interface Tier {
  readonly include: string;
  readonly exclude?: readonly string[];
  /** Paths from the root of the repository; only a run that begins there leaves them out. */
  readonly omit?: readonly string[];
  /** Default 2, for two cores. Some unit tests wait for a while, and end-to-end tests wait more than they work. */
  readonly filesAtATime?: number;
  /**
   * The tests run for each of thousands of mutants, until one fails. Those with the tag `campaign` are left out, since
   * each tries many cases for a second or more.
   */
  readonly forMutants?: boolean;
}

const UNIT_TIER: Tier = { include: EVERY, exclude: [LONG, E2E], filesAtATime: 3 };
const E2E_TIER: Tier = { include: E2E, exclude: [LONG], filesAtATime: 5 };

const TIERS: Readonly<Record<string, Tier>> = {
  default: { include: EVERY, exclude: [LONG] },
  all: { include: EVERY },
  full: { include: LONG },
  unit: UNIT_TIER,
  e2e: E2E_TIER,
  'quick-unit': { ...UNIT_TIER, omit: SLOW_FILES, filesAtATime: 4 },
  'quick-e2e': { ...E2E_TIER, omit: SLOW_FILES },
  mutation: { ...UNIT_TIER, forMutants: true },
  'ci-unit': { include: CI_UNIT },
  'ci-e2e': { include: CI_E2E },
};

function selectTier(name: string): Tier {
  if (Object.hasOwn(TIERS, name)) return TIERS[name] as Tier;
  throw new Error(`UNDERSTUDY_TIER is '${name}'; it may be ${Object.keys(TIERS).join(', ')}`);
}

const tier = selectTier(process.env['UNDERSTUDY_TIER'] ?? 'default');
const { include, exclude = [], omit = [], filesAtATime = 2, forMutants = false } = tier;

/** Of a test that hangs. What takes a second on a quiet machine takes many on a slow one. */
const TIMEOUT_MS = forMutants ? 10_000 : 120_000;

/** Of the packages in `folders`, which ends with a slash. */
export function configOf(folders = ''): ViteUserConfig {
  const below = (patterns: readonly string[]): string[] => patterns.map((pattern) => `${folders}${pattern}`);
  return defineConfig({
    resolve: { conditions: ['@understudy/source'] },
    ssr: { resolve: { conditions: ['@understudy/source'] } },
    test: {
      include: below([include]),
      exclude: [...configDefaults.exclude, ...below(exclude), ...omit],
      tags: [{ name: 'campaign', ...(forMutants && { skip: true }) }],
      ...(forMutants && { sequence: { sequencer: SoonestFailure } }),
      globalSetup: fileURLToPath(new URL('tools/npm-scripts/fresh-build.ts', import.meta.url)),
      testTimeout: TIMEOUT_MS,
      hookTimeout: TIMEOUT_MS,
      maxWorkers: filesAtATime,
      // One process runs many files, and loads modules once. So a file leaves nothing behind: no timer, no mock, no server.
      isolate: false,
      passWithNoTests: true,
    },
  });
}

export default configOf();
