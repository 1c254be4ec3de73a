#!/usr/bin/env node
// Runs every script of the root's package.json. A fresh clone has only Node and npm, so this file and its imports use
// nothing but Node until the installation is done. It checks the Node version, installs if the lockfile changed, builds
// if sources changed, and then runs the command. It never asks a question.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { CommandFailed } from './src/captured-command.mjs';
import { installWhenNeeded } from './src/install.mjs';
import { checkNodeVersion } from './src/node-version.mjs';
import { endWithParent } from './src/orphan.mjs';
import { ROOT } from './src/root.mjs';
import { toolCommand } from './src/tool-command.mjs';
import { useWorkspaceTools } from './src/tool-environment.mjs';
import { buildWhenNeeded, COMMANDS, EVERYTHING } from './src/turbo-build.mjs';

/**
 * `bin` runs a tool of node_modules; `module` is imported and its `main(args)` awaited in this process, so that
 * Ctrl-C reaches one process instead of a chain of wrappers. `build` says what must be built before, and
 * `env` is added to the environment.
 */
const SCRIPTS = {
  start: { build: COMMANDS, module: 'tools/local-cluster/cluster.ts' },
  example: { build: EVERYTHING, module: 'examples/web-app/three-copies.js' },
  'example:job-queue': { build: EVERYTHING, module: 'examples/job-queue/four-machines.ts' },
  test: { build: EVERYTHING, module: 'tools/npm-scripts/tiers.ts', args: ['quick'] },
  'test:long': { build: EVERYTHING, module: 'tools/npm-scripts/tiers.ts', args: ['long'] },
  'test:full': { build: EVERYTHING, module: 'tools/npm-scripts/tiers.ts', args: ['full'] },
  'test:ci': { build: EVERYTHING, module: 'tools/npm-scripts/tiers.ts', args: ['ci'] },
  'test:watch': {
    bin: 'vitest',
    args: ['watch', '--project=!e2e', '--tagsFilter=!slow'],
    env: { UNDERSTUDY_TIER: 'quick', TEST_SIZE: 'smallest' },
  },
  'test:mutation': { module: 'tools/npm-scripts/mutation.ts', env: { UNDERSTUDY_TIER: 'mutation' } },
  build: { build: EVERYTHING },
  'install:commands': { module: 'tools/npm-scripts/install-commands.ts' },
  pack: { module: 'tools/npm-scripts/pack.ts' },
  bench: { build: EVERYTHING, bin: 'pnpm', args: ['--silent', '--filter', '@understudy/bench', 'run', 'bench'] },
  sim: { bin: 'pnpm', args: ['--silent', '--filter', '@understudy/simulator', 'run', 'sim'] },
  'sim:mutants': { bin: 'pnpm', args: ['--silent', '--filter', '@understudy/simulator', 'run', 'sim:mutants'] },
  etcd: { bin: 'tsx', args: ['tools/testbed/src/print-etcd-tools.ts'] },
  layers: { bin: 'tsx', args: ['tools/repo-checks/layers.ts'] },
  lint: { bin: 'biome', args: ['check', '.'], followedBy: 'layers' },
  format: { bin: 'biome', args: ['format', '--write', '.'] },
  typecheck: { bin: 'tsc', args: ['--build'] },
  knip: { bin: 'knip', args: [] },
  generate: { bin: 'tsx', args: ['--conditions=@understudy/source', 'apps/server/scripts/generate.ts'] },
  api: { build: EVERYTHING, bin: 'tsx', args: ['tools/repo-checks/api.ts'] },
  'check:publish': { build: EVERYTHING, bin: 'tsx', args: ['tools/repo-checks/publish.ts'] },
};

async function main(name, extraArgs) {
  const command = SCRIPTS[name];
  if (command === undefined) {
    console.error(`unknown command '${name}'; one of: ${Object.keys(SCRIPTS).join(', ')}`);
    return 2;
  }
  const version = checkNodeVersion(process.versions.node);
  if (!version.ok) {
    console.error(version.text);
    return 1;
  }
  useWorkspaceTools();
  process.chdir(ROOT);
  Object.assign(process.env, command.env);
  await installWhenNeeded(ROOT);
  if (command.build) await buildWhenNeeded(command.build);
  const args = [...(command.args ?? []), ...extraArgs];
  if (command.module !== undefined) return runModule(command.module, args);
  if (command.bin !== undefined) {
    const code = await runBin(command.bin, args);
    if (code !== 0 || command.followedBy === undefined) return code;
    return main(command.followedBy, []);
  }
  return 0;
}

async function runModule(path, args) {
  const { register } = await import('tsx/esm/api');
  register();
  const module = await import(pathToFileURL(join(ROOT, path)).href);
  return module.main(args);
}

function runBin(name, args) {
  const child = spawn(...toolCommand(ROOT, name, args), { cwd: ROOT, stdio: 'inherit' });
  const stop = () => child.kill('SIGTERM');
  process.on('SIGTERM', stop);
  return new Promise((resolve) => {
    child.on('error', (error) => {
      console.error(`${name} could not be started: ${error.message}`);
      resolve(1);
    });
    child.on('close', (code) => {
      process.off('SIGTERM', stop);
      resolve(code ?? 1);
    });
  });
}

endWithParent();
try {
  process.exitCode = await main(process.argv[2] ?? '', process.argv.slice(3));
} catch (error) {
  if (!(error instanceof CommandFailed)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
