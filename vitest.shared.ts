// One vitest configuration for every package: sources are used directly (only end-to-end tests need a build).
// UNDERSTUDY_TIER picks one of `TIERS`; without it everything runs but `*.long.test.ts`.
import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig, mergeConfig, type ViteUserConfig } from 'vitest/config';
import { plainExports } from './tools/npm-scripts/src/plain-exports.js';
import { SLOW_FILES } from './tools/npm-scripts/src/slow-files.js';
import { SoonestFailure } from './tools/npm-scripts/src/soonest-failure.js';

const LONG = '**/*.long.test.ts';
const EVERY = '**/*.test.ts';

interface Tier {
  /** A pattern for the files below a test folder. */
  readonly include: string;
  readonly exclude?: readonly string[];
  /** The tests run for each of thousands of mutants, until one fails. Those with the tag `campaign` are left out. */
  readonly forMutants?: boolean;
}

const TIERS: Readonly<Record<string, Tier>> = {
  default: { include: EVERY, exclude: [LONG] },
  all: { include: EVERY },
  full: { include: LONG },
  quick: { include: EVERY, exclude: [LONG, ...SLOW_FILES] },
  // The long tests that show most in a few minutes: every kind of simulated fault, the Raft core under chaos, and on real
  // processes a power cut, the replacement of every voter, and pods that lose their volumes or their quorum.
  'ci-long': { include: '{coverage,safety,power-cut,replace-all,pod-operations}.long.test.ts' },
  mutation: { include: EVERY, exclude: [LONG, '**/e2e/**'], forMutants: true },
};

function selectTier(name: string): Tier {
  if (Object.hasOwn(TIERS, name)) return TIERS[name] as Tier;
  throw new Error(`UNDERSTUDY_TIER is '${name}'; it may be ${Object.keys(TIERS).join(', ')}`);
}

const tier = selectTier(process.env['UNDERSTUDY_TIER'] ?? 'default');
const { include, exclude = [], forMutants = false } = tier;

/** The limit for a test that hangs. What takes a second on a quiet machine takes many on a slow one. */
const TIMEOUT_MS = forMutants ? 10_000 : 120_000;

/** Files at a time, for two cores. */
export const DEFAULT_WORKERS = 2;

/** The configuration for the tests below `folder`, which may be a pattern. */
export function configOf(folder: string): ViteUserConfig {
  return defineConfig({
    plugins: [plainExports],
    resolve: { conditions: ['@understudy/source'] },
    ssr: { resolve: { conditions: ['@understudy/source'] } },
    test: {
      include: [`${folder}/${include}`],
      exclude: [...configDefaults.exclude, ...exclude],
      tags: [
        { name: 'campaign', description: 'Tries many cases, for a second or more.', ...(forMutants && { skip: true }) },
        { name: 'slow', description: '`npm test` leaves it to CI.' },
      ],
      ...(forMutants && { sequence: { sequencer: SoonestFailure } }),
      globalSetup: fileURLToPath(new URL('tools/npm-scripts/fresh-build.ts', import.meta.url)),
      setupFiles: fileURLToPath(new URL('tools/npm-scripts/test-setup.ts', import.meta.url)),
      expect: { poll: { timeout: TIMEOUT_MS / 4 } },
      testTimeout: TIMEOUT_MS,
      hookTimeout: TIMEOUT_MS,
      // One process runs many files, and loads modules once. So a file leaves nothing behind: no timer, no mock, no server.
      isolate: false,
      passWithNoTests: true,
    },
  });
}

export default mergeConfig(configOf('test'), { test: { maxWorkers: DEFAULT_WORKERS } });
