// The root's `prepare` script, which builds the commands. For a global installation from a git URL, npm runs it without
// the development dependencies, so this file uses nothing but Node until it has installed them.
import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { installWhenNeeded } from './src/install.mjs';
import { ROOT } from './src/root.mjs';

const { npm_config_global, npm_config_location, npm_config_install_links, npm_config_cache } = process.env;
const isGlobal = npm_config_global === 'true' || npm_config_location === 'global';
const isTemporaryClone = npm_config_cache !== undefined && ROOT.startsWith(resolve(npm_config_cache) + sep);

if (isGlobal && isTemporaryClone && npm_config_install_links !== 'true') {
  console.error(
    'add --install-links to this command: without it, npm installs a link to a temporary clone, and then deletes the clone',
  );
  process.exit(1);
}
if (existsSync(join(ROOT, 'node_modules', 'esbuild'))) {
  await import('./bundle-commands.mjs');
} else {
  for (const name of ['global', 'location', 'prefix']) delete process.env[`npm_config_${name}`];
  // The installation ends by running this script again.
  await installWhenNeeded(ROOT);
}
