// Refuses paths that the shell has left unexpanded, before a command creates a folder named `~`.
import { existsSync } from 'node:fs';
import { whyUnexpanded } from '@understudy/protocol/internal';
import type { Command } from 'commander';
import { badArgs } from './exit-code.js';

/** The placeholders of paths in the help. */
const PATH = /<(file|directory|data-dir)>/;

export function checkPaths(command: Command): void {
  for (const option of command.options) {
    if (PATH.test(option.flags))
      checkedPath(`--${option.name()}`, command.getOptionValue(option.attributeName()) ?? '');
  }
  if (PATH.test(command.usage())) for (const word of command.args) checkedPath(command.name(), word);
}

export function checkedPath(subject: string, path: string): string {
  const fault = whyUnexpanded(path, existsSync);
  if (fault !== null) throw badArgs(`${subject}: ${fault}`);
  return path;
}
