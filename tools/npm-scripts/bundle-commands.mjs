// Bundles the programs. The argument says for which package: `server`, `ctl`, `embedded`, or by default `root`, which has
// both commands. The root is what a project gets that depends on this repository by its git URL, and what the tests run.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  copies,
  dualLibrary,
  modules,
  page,
  script,
  scriptAlone,
  splitScript,
  writeBundles,
} from './bundle/recipe.mjs';
import { manifestOf } from './bundle/workspace-sources.mjs';
import { ROOT } from './src/root.mjs';

/** They stay outside a package's modules. Its development dependencies are bundled. */
const dependenciesOf = (folder) => Object.keys(manifestOf(folder).dependencies);

/** The root's dependencies cannot be bundled: they have native code, or a thread loads them from their files. */
const NATIVE = dependenciesOf('.');

/**
 * The server as a program. It contains even the dependencies of the server as a library, since it starts faster from one
 * file with saved code.
 */
const serverProgram = (launcher) => [modules(launcher, NATIVE), script({ server: 'apps/server/src/main.ts' }, NATIVE)];

/** The server looks for this folder beside its own code, and one folder up. */
const consolePage = () => page('apps/console/src', 'console');

/** `ctl service install` looks for this folder beside its own code. */
const systemdFiles = () => copies('deploy/systemd', 'systemd');

/** `ctl` as a program, like the server. Every command reads YAML if there is a cluster folder. */
const ctlProgram = (launcher) => [
  modules(launcher, NATIVE),
  splitScript({ name: 'ctl', entry: 'apps/ctl/src/main.ts', frequent: ['packages/data-dir/src/yaml-file.ts'] }, NATIVE),
  systemdFiles(),
];

const PACKAGES = {
  async root() {
    await writeBundles(join(ROOT, 'dist'), [
      ...serverProgram({ understudy: 'apps/server/bin/understudy.js' }),
      ...ctlProgram({ understudyctl: 'apps/ctl/bin/understudyctl.js' }),
      consolePage(),
    ]);
  },
  async server() {
    const library = { index: 'apps/server/src/index.ts', 'internal/index': 'apps/server/src/internal/index.ts' };
    await writeBundles(join(ROOT, 'apps/server/dist'), [
      modules(library, dependenciesOf('apps/server')),
      consolePage(),
    ]);
    await writeBundles(join(ROOT, 'apps/server/dist/program'), serverProgram({ launch: 'apps/server/src/launch.ts' }));
  },
  async ctl() {
    const library = { index: 'apps/ctl/src/index.ts' };
    await writeBundles(join(ROOT, 'apps/ctl/dist'), [modules(library, dependenciesOf('apps/ctl')), systemdFiles()]);
    await writeBundles(join(ROOT, 'apps/ctl/dist/program'), ctlProgram({ launch: 'apps/ctl/src/launch.ts' }));
  },
  async embedded() {
    const home = 'packages/embedded';
    const programs = { 'understudy-member': `${home}/src/member/main.ts`, detach: `${home}/src/member/detach.ts` };
    await writeBundles(join(ROOT, home, 'dist'), [
      dualLibrary({ index: `${home}/src/index.ts` }, dependenciesOf(home), '../traced-files.cjs'),
      // The libraries that are loaded on demand are for S3 and traces, which a member has no option for.
      scriptAlone(programs, NATIVE),
      consolePage(),
    ]);
    writeFileSync(join(ROOT, home, 'dist/index.d.cts'), "export * from './index.js';\n");
  },
};

const name = process.argv[2] ?? 'root';
if (!Object.hasOwn(PACKAGES, name)) throw new Error(`'${name}' is not one of ${Object.keys(PACKAGES).join(', ')}`);
await PACKAGES[name]();
