// The root's `prepare` script, which builds the commands. For a global installation from a git URL, npm runs it without
// the development dependencies, so this file uses nothing but Node until it has installed them.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { hasWholeWorkspace, installWhenNeeded, recordInstall } from './src/install.mjs';
import { ROOT } from './src/root.mjs';
import { buildWhenNeeded, COMMANDS } from './src/turbo-build.mjs';

const { npm_config_global, npm_config_location, npm_config_install_links, npm_config_cache } = process.env;
const isGlobal = npm_config_global === 'true' || npm_config_location === 'global';
const isTemporaryClone = npm_config_cache !== undefined && ROOT.startsWith(resolve(npm_config_cache) + sep);

if (isGlobal && isTemporaryClone && npm_config_install_links !== 'true') {
  console.error(
    'add --install-links to this command: without it, npm installs a link to a temporary clone, and then deletes the clone',
  );
  process.exit(1);
}
if (existsSync(join(ROOT, '.git')) && hasWholeWorkspace(ROOT)) {
  // Later scripts repeat neither the installation nor this build.
  linkCtl();
  recordInstall(ROOT);
  await buildWhenNeeded(COMMANDS).catch(({ message }) => {
    console.error(message);
    process.exitCode = 1;
  });
} else if (existsSync(join(ROOT, 'node_modules', 'esbuild'))) {
  linkCtl();
  await import('./bundle-commands.mjs');
} else {
  for (const name of ['global', 'location', 'prefix']) delete process.env[`npm_config_${name}`];
  // The installation ends by running this script again.
  await installWhenNeeded(ROOT);
}

/**
 * Makes `npx ctl` work in a clone. A `bin` in the root's package.json would be slow, since npx first installs such a
 * package elsewhere.
 */
function linkCtl() {
  const folder = join(ROOT, 'node_modules', '.bin');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'ctl'), "#!/usr/bin/env node\nimport('../../dist/understudyctl.js');\n", { mode: 0o755 });
  writeFileSync(join(folder, 'ctl.cmd'), '@node "%~dp0\\..\\..\\dist\\understudyctl.js" %*\r\n');
}
