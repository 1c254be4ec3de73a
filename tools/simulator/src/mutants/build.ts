/**
 * Builds a simulator with a mutant: bundles this package and those under test from their sources, applies the mutant's
 * edits on the way, and loads the separate file. The modules that are already loaded do not change.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin, type StdinOptions } from 'esbuild';
import type * as Ladder from '../ladder/run.js';
import type * as Lives from '../lives/life.js';
import type { LifePlan } from '../lives/life.js';
import type * as Clusters from '../run.js';
import { KINDS, type RunKind } from '../runs/kinds.js';
import type { Simulator } from '../runs/simulator.js';
import type { Edit, Mutant } from './mutant.js';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const LADDER_ENTRY = fileURLToPath(new URL('../ladder/run.ts', import.meta.url));
const WORKER = fileURLToPath(new URL('../runs/campaign-worker.ts', import.meta.url));

const LEVEL = createRequire(join(ROOT, 'packages/store/package.json')).resolve('level');

export type SimulatorModule = Pick<typeof Clusters, 'planOf' | 'run'>;

/** Some dependencies of the server need `require`. */
const REQUIRE = `import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);`;

/** The unchanged sources. */
export const SOUND: Mutant = { name: 'none', mistake: '', edits: [] };

/** A bundle in a folder of its own; call `dispose` to delete it. */
export interface Bundle {
  readonly path: string;
  readonly dispose: () => void;
}

/** The unchanged simulator as one bundle, for test runners whose module system would slow every call down. */
export function buildSimulator(): Promise<SimulatorModule> {
  return buildMutant(SOUND);
}

export function buildMutant(mutant: Mutant): Promise<SimulatorModule> {
  return load<SimulatorModule>(mutant, fileURLToPath(KINDS.clusters.module));
}

/** The same for lives. */
export async function buildLives(mutant: Mutant = SOUND): Promise<Simulator<LifePlan>> {
  return (await load<typeof Lives>(mutant, fileURLToPath(KINDS.lives.module))).simulator;
}

/** The same for ladder runs. */
export function buildLadder(mutant: Mutant = SOUND): Promise<typeof Ladder> {
  return load(mutant, LADDER_ENTRY);
}

/** Loads it into this thread; it cannot be unloaded. */
async function load<Module>(mutant: Mutant, entry: string): Promise<Module> {
  const { dispose, path } = await bundle(mutant, entry);
  try {
    return (await import(pathToFileURL(path).href)) as Module;
  } finally {
    dispose();
  }
}

/** The program of a campaign's threads. */
export function bundleWorker(mutant: Mutant, runs: RunKind = 'clusters'): Promise<Bundle> {
  const contents = `
    import { simulator } from ${JSON.stringify(fileURLToPath(KINDS[runs].module))};
    import { workThrough } from ${JSON.stringify(WORKER)};
    await workThrough(simulator);`;
  return bundle(mutant, { contents, resolveDir: ROOT });
}

/** `entry` is the path of a program, or its text. Throws if an edit does not fit the present source. */
export async function bundle(mutant: Mutant, entry: string | StdinOptions): Promise<Bundle> {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-mutant-'));
  const dispose = (): void => rmSync(folder, { recursive: true, force: true });
  const path = join(folder, 'bundle', 'simulator.mjs');
  // The server reads its version from the folder of its sources.
  writeFileSync(join(folder, 'package.json'), '{ "version": "simulated" }');
  const made = new Set<Edit>();
  try {
    await build({
      ...(typeof entry === 'string' ? { entryPoints: [entry] } : { stdin: entry }),
      outfile: path,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      conditions: ['@understudy/source'],
      // It has a native part, so it must be loaded from where it is installed.
      alias: { level: LEVEL },
      external: [LEVEL],
      banner: { js: REQUIRE },
      plugins: [edits(mutant, made)],
      logLevel: 'silent',
    });
    for (const edit of mutant.edits) {
      if (!made.has(edit)) throw new Error(`mutant ${mutant.name}: ${edit.file} is not part of the simulator`);
    }
    return { path, dispose };
  } catch (error) {
    dispose();
    throw error;
  }
}

/** A text for every edit that does not fit the present sources. */
export function misfits(mutants: readonly Mutant[]): string[] {
  const found: string[] = [];
  for (const mutant of mutants) {
    for (const edit of [...mutant.edits, ...(mutant.serverEdits ?? [])]) {
      try {
        const path = join(ROOT, edit.file);
        if (!existsSync(path)) throw new Error(`mutant ${mutant.name}: ${edit.file} does not exist`);
        editOnce(mutant, readFileSync(path, 'utf8'), edit);
      } catch (error) {
        found.push((error as Error).message);
      }
    }
  }
  return found;
}

function edits(mutant: Mutant, made: Set<Edit>): Plugin {
  return {
    name: `mutant ${mutant.name}`,
    setup(bundle) {
      bundle.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = relative(ROOT, path).split(sep).join('/');
        const own = mutant.edits.filter((edit) => edit.file === file);
        if (own.length === 0) return undefined;
        let contents = readFileSync(path, 'utf8');
        for (const edit of own) {
          contents = editOnce(mutant, contents, edit);
          made.add(edit);
        }
        return { contents, loader: 'ts' };
      });
    },
  };
}

function editOnce(mutant: Mutant, source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find);
  if (parts.length === 2) return parts.join(replace);
  throw new Error(`mutant ${mutant.name}: ${file} has its text ${parts.length - 1} times, not once: ${find}`);
}
