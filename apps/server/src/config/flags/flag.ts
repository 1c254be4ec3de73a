/** A row of the flag table. Parsing, validation, defaults, help, types and the reference are all derived from it. */
import { existsSync } from 'node:fs';
import { ConfigError } from '@understudy/data-dir';
import { formatDuration, parseLongDuration } from '@understudy/membership';
import { parseSize, whyUnexpanded } from '@understudy/protocol/internal';
import { Option } from 'commander';

/**
 * A `count` is not negative. A `duration` must have a unit, as in etcd; a number without one is taken by `milliseconds`,
 * and as seconds by an `interval`. A `list` and `urls` are separated by commas, the settings of a `policy` by spaces.
 */
export type FlagKind =
  ('text' | 'list' | 'urls' | 'policy' | 'boolean') | ('count' | 'integer' | 'milliseconds' | 'duration' | 'interval');

export type FlagValue = string | number | boolean;

export interface Flag {
  readonly name: string;
  readonly kind: FlagKind;
  /**
   * The placeholder in the help. `ms`, `duration`, `seconds` and `years` also add the unit to the option's name. `bytes`
   * and `seconds` may be written with a unit. Those in `PATHS` are checked as paths.
   */
  readonly value: string;
  /** A default that depends on other flags is described at the end, as "(default: ...)". */
  readonly help: string;
  /** The default, in the option's type and unit. */
  readonly default?: FlagValue | readonly string[];
  /** The minimum and maximum. The default is accepted even if it is out of range. */
  readonly range?: readonly [number, number];
  readonly lenient?: Leniency;
  readonly choices?: readonly string[];
  /** The value is not copied to `Config`: it is an input from which `resolveOptions` computes a field. */
  readonly indirect?: true;
  /** The flag only sets other flags, so `startServer` has no option for it. */
  readonly flagOnly?: true;
  /** etcd has no such flag, so a variable `ETCD_<NAME>` belongs to another program. */
  readonly own?: true;
  /**
   * The flag should be equal on all machines, and `member add` prints its `value`. It prints only the `name` of a flag
   * that may hold a secret, or that depends on a file.
   */
  readonly shared?: 'value' | 'name';
}

/**
 * Marks a flag for which etcd accepts any number. A command line written for etcd must work here too, so a number that
 * is out of range is clamped, with a warning.
 */
interface Leniency {
  /** What 0 means in etcd. It causes no warning. */
  readonly zero?: 'default' | 'max';
  /** An out-of-range number is replaced by the default instead of being clamped. */
  readonly beyond?: 'default';
}

/** The upper bound is the maximum timer delay, rounded down to whole days. */
export const INTERVAL_RANGE_MS = [100, 24 * 24 * 3_600_000] as const;

/** Flags under one heading of the help. */
export interface FlagGroup {
  readonly heading: string;
  readonly flags: readonly Flag[];
}

const PATHS: ReadonlySet<string> = new Set(['file', 'directory', 'path', 'outputs']);

/** The booleans that Go accepts. */
const TRUE: ReadonlySet<string> = new Set(['true', 'True', 'TRUE', 't', 'T', '1']);
const FALSE: ReadonlySet<string> = new Set(['false', 'False', 'FALSE', 'f', 'F', '0']);

/** Null if it is neither true nor false. */
export function parseBoolean(text: string): boolean | null {
  if (TRUE.has(text)) return true;
  return FALSE.has(text) ? false : null;
}

/** Decimal, also with an exponent as Helm prints large numbers, or after `0x`, `0o` or `0b`. */
const INTEGER = /^([+-]?)(\d+(?:(?:\.\d+)?e\+?\d+)?|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i;

/** Null if the text is not an integer. As in Go, underscores may group the digits. Beyond 2^53 it saturates. */
export function parseInteger(text: string): number | null {
  const [, sign, digits] = INTEGER.exec(text.replace(/(?<=[\da-fxo])_(?=[\da-f])/gi, '')) ?? [];
  const value = Math.min(Number(digits), Number.MAX_SAFE_INTEGER);
  if (!Number.isInteger(value)) return null;
  return sign === '-' ? 0 - value : value;
}

/** The name of its option: in camel case, with the unit of a time at the end. */
export function optionNameOf({ name, value }: Flag): string {
  const unit = { ms: 'Ms', duration: 'Ms', seconds: 'Seconds', years: 'Years' }[value] ?? '';
  return name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()) + unit;
}

/** The value of an option as it is written on a command line. */
export function formatValue({ value: shown }: Flag, value: unknown): string {
  return shown === 'duration' ? formatDuration(value as number) : String(value);
}

/** The help text, without the default. */
export function helpOf({ kind, value, help }: Flag): string {
  const separator = kind === 'policy' ? 'spaces, in one quoted argument' : 'commas';
  const isList = kind === 'policy' || (kind === 'list' && !value.includes(','));
  return isList ? `${help}; separated by ${separator}` : help;
}

export function commanderOptionOf(flag: Flag): Option {
  const value = flag.kind === 'boolean' ? `[${flag.value}]` : `<${flag.value}>`;
  const fallback = flag.default;
  const shown = fallback === undefined ? helpOf(flag) : `${helpOf(flag)} (default: ${formatValue(flag, fallback)})`;
  const option = new Option(`--${flag.name} ${value}`, shown).argParser((text: string) => parseArgument(flag, text));
  return flag.kind === 'boolean' ? option.preset('true') : option;
}

/** Parses a value from the command line or the environment, in which Node replaces invalid UTF-8. Throws ConfigError. */
export function parseArgument(flag: Flag, text: string): FlagValue {
  if (text.includes('\ufffd')) throw ConfigError.forFlag(flag.name, `"${text}" is not UTF-8`);
  return parseValue(flag, text);
}

/** Throws ConfigError. */
export function parseValue(flag: Flag, text: string): FlagValue {
  switch (flag.kind) {
    case 'boolean': {
      const value = parseBoolean(text);
      if (value === null) throw ConfigError.forFlag(flag.name, `"${text}" is neither true nor false`);
      return value;
    }
    case 'count':
    case 'integer': {
      const value = parseInteger(text) ?? parseWithUnit(flag, text);
      if (value < 0 && flag.kind === 'count') throw ConfigError.forFlag(flag.name, `"${text}" is negative`);
      return value;
    }
    case 'milliseconds':
    case 'duration': {
      const bare = parseInteger(text);
      const ms = bare === 0 || (bare !== null && flag.kind === 'milliseconds') ? bare : parseLongDuration(text);
      if (ms === undefined || ms < 0)
        throw ConfigError.forFlag(flag.name, `"${text}" is not a duration; write 500ms, 5s or 30m`);
      return ms;
    }
    default:
      if (PATHS.has(flag.value)) checkPaths(flag, text);
      return text;
  }
}

function parseWithUnit({ name, value }: Flag, text: string): number {
  const refuse = (rest: string): never => {
    throw ConfigError.forFlag(name, `"${text}" is not a whole number${rest}`);
  };
  if (value === 'bytes') return parseSize(text) ?? refuse(' of bytes, nor a size such as 500MB or 8GiB');
  if (value !== 'seconds') return refuse('');
  return Math.ceil((parseLongDuration(text) ?? refuse(' of seconds, nor a duration such as 5m')) / 1000);
}

function checkPaths({ name, kind }: Flag, text: string): void {
  for (const path of kind === 'list' ? text.split(',') : [text]) {
    const fault = whyUnexpanded(path.trim(), existsSync);
    if (fault !== null) throw ConfigError.forFlag(name, fault);
  }
}
