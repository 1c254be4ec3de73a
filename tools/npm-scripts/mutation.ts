// `npm run test:mutation`: Stryker changes a package's sources in many small ways, and reports each change that the
// package's unit tests do not notice. It is installed at the first use, so that nobody else waits for its packages.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCaptured } from './src/captured-command.mjs';
import { ROOT } from './src/root.mjs';
import { runStep } from './src/tier-step.js';
import { npmCommand } from './src/tool-command.mjs';

const PACKAGES = ['raft-core', 'wal-level', 'membership', 'cluster', 'client'];
const STRYKER_VERSION = '9.6.1';
/** Inside the repository's node_modules, so that Stryker finds the repository's vitest. */
const STRYKER_HOME = join(ROOT, 'node_modules', '.cache', `stryker-${STRYKER_VERSION}`);
const RESULTS = join(ROOT, '.results', 'mutation');

const USAGE = `usage: npm run test:mutation -- PACKAGE [FILE...]
  PACKAGE  one of: ${PACKAGES.join(', ')}
  FILE     a path below the package's src/; default: all of its sources`;

export async function main([name = '', ...files]: readonly string[]): Promise<number> {
  if (!PACKAGES.includes(name)) return refuse(name === '' ? 'name a package' : `unknown package '${name}'`);
  const sources = `packages/${name}/src`;
  const missing = files.find((file) => !file.endsWith('.ts') || !existsSync(join(ROOT, sources, file)));
  if (missing !== undefined) return refuse(`${sources} has no source file '${missing}'`);

  await installStryker();
  const mutate = files.length > 0 ? files.map((file) => `${sources}/${file}`) : everySource(sources);
  const configPath = join(RESULTS, `${name}.config.json`);
  mkdirSync(RESULTS, { recursive: true });
  writeFileSync(configPath, JSON.stringify(configOf(name, mutate)));
  // Tests that a mutant ends leave their folders behind, by the gigabyte.
  const scratch = mkdtempSync(join(tmpdir(), 'mutation-'));
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));
  const step = { name, bin: 'stryker', args: ['run', configPath], env: { TMPDIR: scratch } };
  const { ok } = await runStep(step, { root: ROOT, folder: RESULTS, tools: STRYKER_HOME });
  return ok ? 0 : 1;
}

function refuse(reason: string): number {
  console.error(`${reason}\n${USAGE}`);
  return 2;
}

function everySource(sources: string): string[] {
  return [`${sources}/**/*.ts`, `!${sources}/testing/**`];
}

async function installStryker(): Promise<void> {
  const stamp = join(STRYKER_HOME, 'installed');
  if (existsSync(stamp)) return;
  mkdirSync(STRYKER_HOME, { recursive: true });
  const packages = ['core', 'vitest-runner'].map((name) => `@stryker-mutator/${name}@${STRYKER_VERSION}`);
  // Without its peers, or it would get a second vitest.
  const flags = ['--prefix=.', '--legacy-peer-deps', '--ignore-scripts', '--no-audit', '--no-fund'];
  await runCaptured('installing Stryker', ...npmCommand(['install', ...flags, ...packages]), { cwd: STRYKER_HOME });
  writeFileSync(stamp, '');
}

function configOf(name: string, mutate: readonly string[]): object {
  return {
    mutate,
    testRunner: 'vitest',
    // Stryker knows which tests reach a mutant; vitest need not search the imports for them each time.
    vitest: { configFile: `packages/${name}/vitest.config.ts`, dir: `packages/${name}`, related: false },
    // Stryker works on a copy of these files.
    ignorePatterns: ['/*', '!/*.json', '!/*.ts', '!/packages', '!/tools', 'dist'],
    tempDirName: join(RESULTS, 'sandbox'),
    cleanTempDir: 'always',
    disableTypeChecks: false,
    // The first run has every test, on sources that count each step.
    dryRunTimeoutMinutes: 30,
    // A mutant that runs out of time counts as noticed, so a busy machine must not cause that.
    timeoutMS: 10_000,
    // A second run repeats only what a changed source or test can affect.
    incremental: true,
    incrementalFile: join(RESULTS, `${name}.json`),
    reporters: ['clear-text', 'progress', 'html'],
    clearTextReporter: { reportTests: false, logTests: false },
    htmlReporter: { fileName: join(RESULTS, `${name}.html`) },
  };
}
