// The output format of a command whose answer is no message of the protocol.
import type { Command } from 'commander';
import { CtlError, ExitCode } from '../exit-code.js';
import { resolveGlobalFlags } from '../global-flags.js';
import type { Io } from '../io.js';

/** @throws CtlError for a format that needs such a message */
export function wantsJson(command: Command, io: Io): boolean {
  const { writeOut } = resolveGlobalFlags(command, io.env);
  if (['simple', 'table', 'json'].includes(writeOut)) return writeOut === 'json';
  const name = command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
  throw new CtlError(ExitCode.badFeature, `${name} prints simple, table or json, not ${writeOut}`);
}
