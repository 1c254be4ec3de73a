/** A user's project that has the examples of the last release's docs, and today's built packages. */
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LAST_RELEASE, unpackRelease } from '@understudy/testbed';
import { run } from '../../../src/run.js';
import { FRAGMENTS } from './fragments.js';

export const ROOT = fileURLToPath(new URL('../../../../../', import.meta.url));

const EXAMPLE_FILE = /(^|\/)examples\/.+\.[jt]s$/;
const USER_PAGE = /^(README|docs\/.+|(apps|deploy|examples|packages)\/.+\/(README|REFERENCE))\.md$/;
const CODE_BLOCK = /^ *```([jt]s)\n(.*?)^ *```/gms;

/** The other libraries that the examples use, and the folder in which each is installed. */
const LIBRARIES = { '@types/node': '.', libsql: 'examples/job-queue', 'node-cron': 'packages/embedded' };

/** The compiler's options by language. An example in JavaScript has no annotations, so it cannot be strict. */
const LANGUAGES = { ts: { strict: true }, js: { strict: false, allowJs: true } };

export interface Project {
  /** Paths in the release. The code block `docs/clients.1.js` is the first of `docs/clients.md`. */
  readonly examples: readonly string[];
  /** The compiler's errors. Each begins with the path of its file. */
  readonly errors: readonly string[];
  /** The path of an example after its compilation. */
  programOf(example: string): string;
}

/** Writes the project into an empty folder, and compiles it. */
export async function compileExamples(folder: string): Promise<Project> {
  const [release, project] = [join(folder, 'release'), join(folder, 'project')];
  await unpackRelease(LAST_RELEASE, release);
  const sources = await readExamples(release);
  for (const [example, code] of sources) {
    await mkdir(dirname(join(project, example)), { recursive: true });
    // A fragment never runs, so its types are checked even in JavaScript.
    const complete = FRAGMENTS[example];
    await writeFile(join(project, example), complete ? `// @ts-check\n${complete(code)}` : code);
  }
  await install(project);
  const examples = [...sources.keys()];
  const errors: string[] = [];
  for (const [language, options] of Object.entries(LANGUAGES)) {
    const files = examples.filter((example) => example.endsWith(`.${language}`));
    errors.push(...(await compile(project, files, options)));
  }
  return { examples, errors, programOf: (example) => join(project, 'dist', example.replace(/ts$/, 'js')) };
}

/** The code of each example. A block that only shows an example file is left out. */
async function readExamples(release: string): Promise<Map<string, string>> {
  const paths = await readdir(release, { recursive: true });
  const read = (path: string) => readFile(join(release, path), 'utf8');
  const sources = new Map<string, string>();
  for (const path of paths.filter((one) => EXAMPLE_FILE.test(one))) sources.set(path, await read(path));
  const files = [...sources.values()];
  for (const page of paths.filter((one) => USER_PAGE.test(one))) {
    for (const [at, [, language, code = '']] of [...(await read(page)).matchAll(CODE_BLOCK)].entries()) {
      if (!files.some((file) => file.includes(code))) sources.set(page.replace(/md$/, `${at + 1}.${language}`), code);
    }
  }
  return sources;
}

async function install(project: string): Promise<void> {
  const link = async (name: string, target: string): Promise<void> => {
    const path = join(project, 'node_modules', name);
    await mkdir(dirname(path), { recursive: true });
    await symlink(join(ROOT, target), path);
  };
  await writeFile(join(project, 'package.json'), JSON.stringify({ type: 'module' }));
  for (const group of ['apps', 'packages']) {
    for (const name of await readdir(join(ROOT, group))) await link(`@understudy/${name}`, join(group, name));
  }
  for (const [name, home] of Object.entries(LIBRARIES)) await link(name, join(home, 'node_modules', name));
}

/** Resolves to the errors, each with its explanation. */
async function compile(project: string, files: readonly string[], options: object): Promise<string[]> {
  const output = { module: 'nodenext', target: 'es2023', rootDir: '.', outDir: 'dist' };
  const compilerOptions = { ...options, ...output, lib: ['es2023'], types: ['node'], skipLibCheck: true };
  await writeFile(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  try {
    await run([join(ROOT, 'node_modules/typescript-7/bin/tsc'), '--pretty', 'false'], project);
    return [];
  } catch (error) {
    const { stdout } = error as { stdout?: string };
    if (!stdout) throw error;
    return stdout.trim().split(/\n(?=\S)/);
  }
}
