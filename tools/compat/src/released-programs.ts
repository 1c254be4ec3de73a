/**
 * Programs that were written against a release, set up on today's packages: its examples, and those of its tests that
 * import only what its packages export.
 */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Release, unpackRelease } from '@understudy/testbed';
import { withTodaysWording } from './reworded-messages.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const IMPORT = /(?:from|import)\s*\(?'([^']+)'/g;

export interface ReleasedPrograms {
  /** It has a `tsconfig.json` for all programs, and a `vitest.config.mjs` for the tests. */
  readonly folder: string;
  readonly examples: readonly string[];
  readonly tests: readonly string[];
}

/** `chosen` matches the paths of the tests to set up instead, which may start processes and import any of today's sources. */
export async function setUpPrograms(release: Release, chosen?: RegExp): Promise<ReleasedPrograms> {
  // Within the repository, so that its compiler and its test runner are found.
  const folder = join(ROOT, '.results', chosen === undefined ? 'released' : 'released-chosen', release.commit);
  await unpackRelease(release, folder);
  const packages = ['packages', 'apps'].flatMap((group) =>
    readdirSync(join(folder, group)).map((name) => join(group, name)),
  );
  await mkdir(join(folder, 'node_modules', '@understudy'), { recursive: true });
  for (const path of packages) await replaceSources(folder, path, chosen !== undefined);
  await symlink(join(ROOT, 'dist'), join(folder, 'dist'));

  const filesIn = (part: string, pattern: RegExp): string[] =>
    packages
      .flatMap((path) => filesBelow(join(folder, path, part)))
      .map((file) => relative(folder, file))
      .filter((file) => pattern.test(file));
  const programsIn = (part: string, pattern: RegExp): string[] =>
    filesIn(part, pattern).filter((file) => importsOnlyExports(join(folder, file)));
  const examples = programsIn('examples', /\.ts$/);
  const tests = chosen ? filesIn('test', chosen) : programsIn('test', /(?<!\.long)\.test\.ts$/);
  for (const path of ['packages/membership/README.md', ...tests]) {
    await writeFile(join(folder, path), withTodaysWording(path, readFileSync(join(folder, path), 'utf8')));
  }
  const compiler = { extends: './tsconfig.base.json', files: [...examples, ...tests] };
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify(compiler));
  const resolve = { conditions: ['@understudy/source'] };
  const test = {
    include: tests,
    tags: [{ name: 'campaign' }, { name: 'slow' }],
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 30_000 } },
    isolate: false,
  };
  const runner = { resolve, ssr: { resolve }, test };
  await writeFile(join(folder, 'vitest.config.mjs'), `export default ${JSON.stringify(runner)};`);
  return { folder, examples, tests };
}

/** Leaves of the package's sources only its entry points, each of which exports today's; or links all of today's. */
async function replaceSources(folder: string, path: string, linksAll: boolean): Promise<void> {
  const manifest = join(folder, path, 'package.json');
  const { name, exports = {} } = JSON.parse(readFileSync(manifest, 'utf8')) as { name: string; exports?: object };
  await rm(join(folder, path, 'src'), { recursive: true });
  if (linksAll) await symlink(join(ROOT, path, 'src'), join(folder, path, 'src'));
  for (const [entry, conditions] of linksAll ? [] : Object.entries(exports)) {
    const source: string | undefined = conditions['@understudy/source'];
    if (source === undefined) continue;
    await mkdir(dirname(join(folder, path, source)), { recursive: true });
    await writeFile(join(folder, path, source), `export * from '${name}${entry.slice(1)}';\n`);
  }
  // Without exports, the package's own name leads to today's too.
  await writeFile(manifest, JSON.stringify({ type: 'module' }));
  await symlink(join(ROOT, path), join(folder, 'node_modules', name));
  await symlink(join(ROOT, path, 'node_modules'), join(folder, path, 'node_modules'));
}

function filesBelow(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
}

const NOT_PROMISED = ['@understudy/testbed', '@understudy/cluster/internal'];

/** Imports of other sources lead nowhere by now. Tests that start processes would start today's, which have their own. */
function importsOnlyExports(file: string, seen = new Set<string>()): boolean {
  if (seen.has(file)) return true;
  seen.add(file);
  if (!existsSync(file) || file.includes('/e2e/')) return false;
  return [...readFileSync(file, 'utf8').matchAll(IMPORT)].every(([, specifier = '']) => {
    if (!specifier.startsWith('.')) return !NOT_PROMISED.some((name) => specifier.startsWith(name));
    return importsOnlyExports(resolve(dirname(file), specifier.replace(/\.js$/, '.ts')), seen);
  });
}

/** The errors of the compiler, one a line. */
export async function compile({ folder }: ReleasedPrograms): Promise<string[]> {
  const output = await runIn(folder, 'typescript-7/bin/tsc', '--pretty', 'false');
  return output.split('\n').filter((line) => line.includes('error TS'));
}

interface Report {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

/** Each failure is the path of a file, and the title of a test or why the file did not load. */
export async function runTests({ folder }: ReleasedPrograms, files: readonly string[]) {
  await runIn(
    folder,
    '.bin/vitest',
    'run',
    '--config=vitest.config.mjs',
    '--reporter=json',
    '--outputFile=report.json',
    ...files,
  );
  const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as Report;
  const failures = report.testResults.flatMap(({ name, message, assertionResults }) => {
    const titles = assertionResults.filter(({ status }) => status === 'failed').map(({ title }) => title);
    return (message === '' ? titles : [message]).map((text) => `${relative(folder, name)}: ${text}`);
  });
  return { passed: report.numPassedTests, failures };
}

/** Resolves to what it prints. */
export async function runClientExample({ folder }: ReleasedPrograms, endpoint: string): Promise<string> {
  const path = join(folder, 'packages', 'client', 'examples', 'basics.ts');
  await writeFile(path, readFileSync(path, 'utf8').replace('127.0.0.1:2379', endpoint));
  return runIn(folder, '.bin/tsx', '--conditions=@understudy/source', path);
}

/** Resolves to the standard output, whatever the exit code. `tool` is a path in `node_modules`. */
function runIn(cwd: string, tool: string, ...args: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(join(ROOT, 'node_modules', tool), args, { cwd, maxBuffer: 2 ** 26 }, (error, output) => {
      if (error === null || typeof error.code === 'number') resolve(output);
      else reject(error);
    });
  });
}
