/** The definition of a flag: its name, the kind of its value, and its help text. */
import { parseDuration } from '@understudy/membership';
import { InvalidArgumentError, Option } from 'commander';

/** A `count` is not negative. `milliseconds` may have no unit; a `duration` must have one, as in etcd. */
type FlagKind = 'text' | 'count' | 'integer' | 'boolean' | 'milliseconds' | 'duration';

export type FlagValue = string | number | boolean;

export interface Flag {
  readonly name: string;
  readonly kind: FlagKind;
  readonly value: string;
  readonly help: string;
  /** The default in the help text; the value itself is set by `resolveConfig`. */
  readonly fallback?: string;
  /** etcd has no such flag, so a variable `ETCD_<NAME>` belongs to another program. */
  readonly own?: true;
}

/** Flags under one heading of the help. */
export interface FlagGroup {
  readonly heading: string;
  readonly flags: readonly Flag[];
}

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

/** Null if it is none. As in Go, underscores may group the digits. Beyond 2^53 it saturates. */
export function parseInteger(text: string): number | null {
  const [, sign, digits] = INTEGER.exec(text.replace(/(?<=[\da-fxo])_(?=[\da-f])/gi, '')) ?? [];
  const value = Math.min(Number(digits), Number.MAX_SAFE_INTEGER);
  if (!Number.isInteger(value)) return null;
  return sign === '-' ? 0 - value : value;
}

export function optionOf(flag: Flag): Option {
  const value = flag.kind === 'boolean' ? `[${flag.value}]` : `<${flag.value}>`;
  const shown = flag.fallback === undefined ? flag.help : `${flag.help} (default: ${flag.fallback})`;
  const option = new Option(`--${flag.name} ${value}`, shown).argParser((text: string) => parseValue(flag, text));
  return flag.kind === 'boolean' ? option.preset('true') : option;
}

/** @throws InvalidArgumentError; its text does not have the name of the flag */
export function parseValue(flag: Flag, text: string): FlagValue {
  switch (flag.kind) {
    case 'text':
      return text;
    case 'boolean': {
      const value = parseBoolean(text);
      if (value === null) throw new InvalidArgumentError(`"${text}" is neither true nor false`);
      return value;
    }
    case 'count':
    case 'integer': {
      const value = parseInteger(text);
      if (value !== null && (value >= 0 || flag.kind === 'integer')) return value;
      throw new InvalidArgumentError(`"${text}" is ${value === null ? 'not a whole number' : 'negative'}`);
    }
    default: {
      const bare = parseInteger(text);
      const ms = bare === 0 || (bare !== null && flag.kind === 'milliseconds') ? bare : parseDuration(text);
      if (ms === undefined || ms < 0)
        throw new InvalidArgumentError(`"${text}" is not a duration; write 500ms, 5s or 30m`);
      return ms;
    }
  }
}
