/**
 * The command line, with etcd's names. Each flag can also be set by an environment variable, or by a key of the file that
 * --config-file names. The command line has precedence, then the environment. --cluster-dir comes last.
 */

import { ConfigError } from '@understudy/data-dir';
import { Command, CommanderError, type HelpConfiguration, Option } from 'commander';
import { addFromClusterDir } from './cluster-dir-settings.js';
import { asFlags, usageMessage } from './command-words.js';
import { addFromFile } from './config-file.js';
import { addFromEnvironment, type Environment } from './environment.js';
import { commanderOptionOf, type FlagValue } from './flags/flag.js';
import { FLAG_GROUPS } from './flags/flag-groups.js';
import { FLAGS, ownNameOf } from './flags/flag-names.js';
import { OTHER_ETCD_FLAGS, type OtherEtcdFlag, refusalOf, throwIfRefused } from './flags/other-etcd-flags.js';
import { FULL_HELP, INTRODUCTION, SHORT_HELP } from './help.js';

/** The values by flag name, with `experimental-` in front or without it; undefined if a flag was not set. */
export interface ParsedFlags {
  text(name: string): string | undefined;
  count(name: string): number | undefined;
  boolean(name: string): boolean | undefined;
  /** Reports a value that is not used as it was given, with the reason. */
  readonly warn?: (text: string) => void;
}

export type ParsedCommandLine =
  | {
      readonly kind: 'run';
      readonly flags: ParsedFlags;
      /** Environment variables with our prefix that match no flag: misspelt, or of another version. */
      readonly unknownVariables: readonly string[];
      /** Environment variables of etcd's that set a flag. */
      readonly etcdVariables: readonly string[];
      /** Flags and values that have no effect here, each with the reason. `resolveConfig` adds to them, by `warn`. */
      readonly ignored: readonly string[];
    }
  | { readonly kind: 'done'; readonly exitCode: number };

/** Parses argv without node and script. Help and version are printed by commander; bad flags throw ConfigError. */
export function parseCommandLine(argv: readonly string[], env: Environment, version: string): ParsedCommandLine {
  return withOtherSources(parseArguments(argv, version, FULL_HELP), env);
}

/** For the program `understudy`, whose `--help` is the short form. */
export function parseOwnCommandLine(argv: readonly string[], env: Environment, version: string): ParsedCommandLine {
  return withOtherSources(parseArguments(argv, version, argv[0] === 'help' ? FULL_HELP : SHORT_HELP), env);
}

function withOtherSources(given: Map<string, FlagValue> | null, env: Environment): ParsedCommandLine {
  if (given === null) return { kind: 'done', exitCode: 0 };
  const { unknown, fromEtcd, ignored } = addFromEnvironment(env, given);
  const file = given.get('config-file');
  const ignoredInFile = file === undefined || file === '' ? [] : addFromFile(String(file), given);
  const folder = given.get('cluster-dir');
  if (folder === '') throw ConfigError.forFlag('cluster-dir', 'is empty; give the folder that "ctl init" has made');
  const warnings = [...ignored, ...ignoredInFile, ...(folder ? addFromClusterDir(String(folder), given) : [])];
  const find = (name: string): FlagValue | undefined => {
    const value = given.get(ownNameOf(name) ?? name);
    // As in etcd, an empty value means the default.
    return value === '' ? undefined : value;
  };
  return {
    kind: 'run',
    ignored: warnings,
    unknownVariables: unknown,
    etcdVariables: [...fromEtcd.values()],
    flags: {
      text: (name) => find(name) as string | undefined,
      count: (name) => find(name) as number | undefined,
      boolean: (name) => find(name) as boolean | undefined,
      warn: (text) => void (warnings.includes(text) || warnings.push(text)),
    },
  };
}

/** The values by flag name, also empty ones; null if help or version was asked for. */
function parseArguments(
  argv: readonly string[],
  version: string,
  help: HelpConfiguration,
): Map<string, FlagValue> | null {
  const command = new Command('understudy')
    .description(INTRODUCTION)
    .configureHelp(help)
    .usage('[start | check] [flags] | help | version')
    .version(version, '-v, --version')
    .helpOption('-h, --help')
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  for (const { heading, flags } of FLAG_GROUPS) {
    for (const flag of flags) command.addOption(commanderOptionOf(flag).helpGroup(`${heading}:`));
  }
  for (const { name } of OTHER_ETCD_FLAGS) command.addOption(new Option(`--${name} [value]`).preset('true').hideHelp());
  const words = asFlags(argv).map(canonicalFlag);
  try {
    command.parse(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return null;
    if (error.code === 'commander.optionMissingArgument') {
      // A flag takes any following word as its value, so only the last word can lack one.
      throw ConfigError.forFlag((words.at(-1) as string).slice('--'.length), 'requires a value');
    }
    throw new ConfigError(usageMessage(error, command.args));
  }
  const options = command.opts<Record<string, FlagValue>>();
  const parsed = (name: string): FlagValue | undefined => options[new Option(`--${name}`).attributeName()];
  const given = new Map<string, FlagValue>();
  const refused = new Map<OtherEtcdFlag, string>();
  for (const flag of OTHER_ETCD_FLAGS) {
    const value = parsed(flag.name);
    if (value === undefined) continue;
    const refusal = refusalOf(flag, String(value));
    if (refusal !== null) refused.set(flag, refusal);
    given.set(flag.name, value);
  }
  throwIfRefused(refused);
  for (const { name } of FLAGS) {
    const value = parsed(name);
    if (value !== undefined) given.set(name, value);
  }
  return given;
}

/** Accepts flags with one dash, as Go programs do, and the names that other versions of etcd use. */
function canonicalFlag(word: string): string {
  const [, name = '', value = ''] = /^--?([a-z][\w-]+)(=.*)?$/s.exec(word) ?? [];
  const own = ownNameOf(name);
  return own === null ? word : `--${own}${value}`;
}
