// Installs all packed packages together into an empty project with npm, as users would. Every entry point is imported
// and required by plain Node, its types are checked by strict programs, and every binary is run with --help. This finds
// faults that the tarball alone does not show: a file that is not packed, a dependency that is only declared in the
// workspace, an import that only works with the sources.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeTypedProjects } from './installed-types.js';
import { type PackedPackage, publishablePackages, readPublished } from './tarball.js';

const INSTALL_DEADLINE_MS = 180_000;
const START_DEADLINE_MS = 20_000;
const TYPES_DEADLINE_MS = 120_000;

/**
 * The errors, as texts to print; empty if all packages can be used.
 * @param root of the workspace
 * @param folder where to install; it must not exist yet
 */
export function checkInstalled(root: string, packages: readonly PackedPackage[], folder: string): string[] {
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'stranger', private: true, type: 'module' }));
  const tarballs = packages.map(({ tarball }) => tarball);
  const add = ['install', '--no-audit', '--no-fund', `@types/node@${nodeTypes(root)}`, ...tarballs];
  const install = runIn(folder, 'npm', add, INSTALL_DEADLINE_MS);
  if (install !== undefined) return [install];
  const findings: string[] = [];
  const entryPoints: string[] = [];
  for (const { folder: unpacked } of packages) {
    const { name, exports = {}, bin = {} } = readPublished(unpacked);
    for (const subpath of Object.keys(exports)) {
      const specifier = name + subpath.slice(1);
      entryPoints.push(specifier);
      const [imported, required] = [`await import('${specifier}')`, `require('${specifier}')`];
      findings.push(runIn(folder, process.execPath, ['--input-type=module', '-e', imported], START_DEADLINE_MS) ?? '');
      findings.push(
        runIn(folder, process.execPath, ['--input-type=commonjs', '-e', required], START_DEADLINE_MS) ?? '',
      );
    }
    for (const command of Object.keys(bin)) {
      const file = join(folder, 'node_modules', '.bin', command);
      findings.push(runIn(folder, file, ['--help'], START_DEADLINE_MS) ?? '');
    }
  }
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  for (const project of writeTypedProjects(folder, entryPoints, publishablePackages(root))) {
    findings.push(runIn(project, process.execPath, [tsc], TYPES_DEADLINE_MS) ?? '');
  }
  return findings.filter((text) => text !== '');
}

/** The version of Node's types that the workspace uses. */
function nodeTypes(root: string): string {
  const manifest = readFileSync(join(root, 'node_modules', '@types', 'node', 'package.json'), 'utf8');
  return (JSON.parse(manifest) as { version: string }).version;
}

/** Undefined on success. */
function runIn(cwd: string, file: string, args: readonly string[], timeout: number): string | undefined {
  const { status, signal, stdout, stderr, error } = spawnSync(file, args, { cwd, encoding: 'utf8', timeout });
  if (status === 0) return undefined;
  const how = error?.message ?? (signal === null ? `exit code ${status}` : `signal ${signal}`);
  return `${[file, ...args].join(' ')}: ${how}\n${stdout ?? ''}${stderr ?? ''}`.trim();
}
