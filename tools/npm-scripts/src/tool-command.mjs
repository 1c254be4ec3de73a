// The command lines that start tools without a shell. On Windows, npm and the commands in node_modules/.bin are batch
// files, which need a shell, and that would split paths at spaces. So Node runs each tool's JavaScript entry.
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** @typedef {[file: string, args: string[]]} Command */

/** The packages that are not named after their command. */
const PACKAGE_OF = { biome: '@biomejs/biome', stryker: '@stryker-mutator/core', tsc: 'typescript-7' };
/** The tools whose `bin` is a native program. */
const ENTRY_OF = { pnpm: 'bin/pnpm.mjs' };

/**
 * Throws if the tool is not installed.
 *
 * @param {string} root the folder whose node_modules has the tool
 * @param {string} name
 * @param {readonly string[]} args
 * @returns {Command}
 */
export function toolCommand(root, name, args) {
  const folder = join(root, 'node_modules', PACKAGE_OF[name] ?? name);
  const { bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const entry = ENTRY_OF[name] ?? (typeof bin === 'string' ? bin : bin[name]);
  return [process.execPath, [join(folder, entry), ...args]];
}

/**
 * On Windows, this is the npm that runs the script, or else the one that came with Node.
 *
 * @param {readonly string[]} args
 * @returns {Command}
 */
export function npmCommand(args) {
  if (process.platform !== 'win32') return ['npm', [...args]];
  const running = process.env['npm_execpath'] ?? '';
  const bundled = join(dirname(process.execPath), 'node_modules', 'npm', 'bin', 'npm-cli.js');
  return [process.execPath, [basename(running) === basename(bundled) ? running : bundled, ...args]];
}
