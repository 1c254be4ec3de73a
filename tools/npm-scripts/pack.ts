// `npm run pack`: tarballs for other projects and machines.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readArguments, shellQuoted, usageError } from './packing/command-line.js';
import { packCommands } from './packing/commands.js';
import { libraries, packLibraries, unscoped } from './packing/libraries.js';
import { ROOT } from './src/root.mjs';

const COMMANDS = 'commands';
const NAMES = [COMMANDS, ...libraries().map(({ name }) => unscoped(name))];
const USAGE = `usage: npm run pack -- NAME... [--to FOLDER]

Packs each library, with the packages of Understudy that it needs, into FOLDER (default: packed).
"${COMMANDS}" is one tarball with understudy and ctl.

names: ${NAMES.join(', ')}`;

export async function main(args: string[]): Promise<number> {
  const given = readArguments(args, 'to', USAGE);
  if (typeof given === 'number') return given;
  const { words, folder = join(ROOT, 'packed') } = given;
  const names = words.map(unscoped);
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown !== undefined) return usageError(`there is no package "${unknown}"`, USAGE);
  if (names.length === 0) return usageError('name a package', USAGE);
  try {
    await mkdir(folder, { recursive: true });
  } catch (error) {
    return usageError(`--to: ${(error as Error).message}`, USAGE);
  }
  if (names.includes(COMMANDS)) {
    console.log(`\nOn each machine:\n  npm install --global ${shellQuoted(await packCommands(folder))}`);
  }
  if (names.some((name) => name !== COMMANDS)) {
    const tarballs = await packLibraries(names, folder);
    console.log(`\nIn your project:\n  npm install ${tarballs.map(shellQuoted).join(' ')}`);
  }
  return 0;
}
