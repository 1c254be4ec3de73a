// Errors for unknown commands and flags, with what may have been meant: a similar word, or the word that another tool
// has for the same thing.
import { Command } from 'commander';
import { CtlError, ExitCode } from './exit-code.js';

/** By the path of the command as it was typed. */
const OTHER_WORDS: ReadonlyMap<string, string> = new Map([
  ['cluster-health', 'status'],
  ['delete', 'del'],
  ['health', 'endpoint health'],
  ['info', 'status'],
  ['keys', "get --prefix --keys-only ''"],
  ['leader', 'status'],
  ['list', "get --prefix --keys-only ''"],
  ['ls', "get --prefix --keys-only ''"],
  ['member delete', 'member remove'],
  ['member ls', 'member list'],
  ['member rm', 'member remove'],
  ['members', 'member list'],
  ['mk', 'put'],
  ['nodes', 'status'],
  ['remove', 'del'],
  ['rm', 'del'],
  ['set', 'put'],
]);

const OTHER_FLAGS: ReadonlyMap<string, string> = new Map([
  ['--format', '--write-out'],
  ['--host', '--endpoints'],
  ['--json', '-w json'],
  ['--output', '--write-out'],
  ['--recursive', '--prefix'],
  ['--table', '-w table'],
  ['--verbose', '--debug'],
  ['-V', '--version'],
  ['-e', '--endpoints'],
  ['-o', '-w'],
  ['-u', '--user'],
  ['-v', '--version or --debug'],
]);

/** The words from the program to this command, without the program's name. */
function pathOf(command: Command): string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}

export function subcommandsOf(command: Command): Command[] {
  return command.commands.filter((each) => !each.name().startsWith('__'));
}

export function unknownCommand(parent: Command, word: string): CtlError {
  const path = pathOf(parent);
  const meant = meantCommands(parent, word).map((words) => `"${words}"`);
  const help = path.length === 0 ? '; see --help' : '';
  const hint = meant.length > 0 ? `; did you mean ${meant.join(' or ')}?` : help;
  const text = `unknown command ${JSON.stringify(word)} for "${['ctl', ...path].join(' ')}"${hint}`;
  return new CtlError(ExitCode.error, text);
}

function meantCommands(parent: Command, word: string): string[] {
  const path = pathOf(parent);
  const other = OTHER_WORDS.get([...path, word].join(' '));
  if (other !== undefined) return [other];
  const commands = subcommandsOf(parent);
  const deeper = commands.flatMap(subcommandsOf).filter((each) => each.name() === word);
  if (deeper.length > 0) return deeper.map((each) => pathOf(each).join(' '));
  const names = commands.map((each) => each.name());
  const begun = names.filter((name) => word.length > 1 && name.startsWith(word));
  return (begun.length > 0 ? begun : similar(word.toLowerCase(), names)).map((name) => [...path, name].join(' '));
}

export function unknownFlag(command: Command, typed: string): string {
  const [flag = ''] = typed.split('=');
  const names = flagsOf(command).map((long) => long.slice(2));
  const meant =
    OTHER_FLAGS.get(flag) ??
    similar(flag.replace(/^-+/, ''), names)
      .map((name) => `--${name}`)
      .join(' or ');
  // A known flag is refused if it takes no value and has one.
  if (meant === flag) return `${flag} takes no value but true or false`;
  return `unknown flag: ${flag}${meant === '' ? '' : `; did you mean ${meant}?`}`;
}

/** Its own flags, and those of every command. */
export function flagsOf(command: Command): string[] {
  return [
    ...command.options.flatMap(({ long }) => long ?? []),
    ...(command.parent === null ? [] : flagsOf(command.parent)),
  ];
}

/** Commander finds similar words only as a part of its error. */
function similar(word: string, names: readonly string[]): string[] {
  if (names.includes(word)) return [word];
  let error = '';
  const parser = new Command().helpCommand(false).exitOverride();
  parser.configureOutput({ writeErr: (text) => (error += text) });
  for (const name of new Set(names)) parser.command(name);
  try {
    parser.parse(['--', word], { from: 'user' });
  } catch {
    // As intended: the word is no command.
  }
  return /\(Did you mean (?:one of )?(.*)\?\)\s*$/.exec(error)?.[1]?.split(', ') ?? [];
}
