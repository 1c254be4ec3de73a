// `npm run install:commands`: installs a copy of the server and ctl outside this checkout.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { readArguments, usageError } from './packing/command-line.js';
import { packCommands } from './packing/commands.js';
import { runCaptured } from './src/captured-command.mjs';
import { npmCommand } from './src/tool-command.mjs';

const USAGE = `usage: npm run install:commands -- [--prefix FOLDER]

Installs understudy, understudyctl and ctl into FOLDER/bin (default: npm's global prefix).`;
const WITHOUT_ROOT = 'To install for this user only: npm run install:commands -- --prefix ~/.local';

export async function main(args: string[]): Promise<number> {
  const given = readArguments(args, 'prefix', USAGE);
  if (typeof given === 'number') return given;
  if (given.words.length > 0) return usageError(`unexpected argument "${given.words[0]}"`, USAGE);
  const prefix = given.folder ?? process.env['npm_config_global_prefix'];
  if (prefix === undefined) return usageError('--prefix is required unless npm runs this script', USAGE);
  await install(prefix);
  const bin = process.platform === 'win32' ? prefix : join(prefix, 'bin');
  const isInPath = process.env['PATH']?.split(delimiter).includes(bin);
  console.log(`installed understudy and ctl in ${bin}${isInPath ? '' : '; add that folder to PATH'}`);
  return 0;
}

async function install(prefix: string): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'understudy-install-'));
  try {
    const args = ['install', '--global', '--prefix', prefix, '--no-audit', '--no-fund', await packCommands(cwd)];
    const explain = (output: string): string => (output.includes('EACCES') ? `${output}\n${WITHOUT_ROOT}` : output);
    await runCaptured('installing the commands', ...npmCommand(args), { cwd, explain });
  } finally {
    await rm(cwd, { recursive: true });
  }
}
