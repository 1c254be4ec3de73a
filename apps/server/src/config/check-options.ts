/** Checks each option by itself, against the definition of its flag. Options may come from JavaScript or from JSON. */
import { ConfigError } from '@understudy/data-dir';
import { type Flag, optionNameOf } from './flags/flag.js';
import { FLAGS } from './flags/flag-names.js';
import type { ServerOptions } from './server-options.js';

const FLAG_BY_OPTION: ReadonlyMap<string, Flag> = new Map(
  FLAGS.flatMap((flag) => (flag.flagOnly ? [] : [[optionNameOf(flag), flag]])),
);

/** Returns the options that are given. As with flags, an empty text or list means the default. Throws ConfigError. */
export function checkOptions(options: object): ServerOptions {
  const given: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(options)) {
    const flag = FLAG_BY_OPTION.get(name);
    if (flag === undefined) throw new ConfigError(unknownOption(name), { option: name, detail: 'unknown option' });
    if (value === undefined || (value === '' && flag.kind === 'text')) continue;
    const fault = whyInvalid(flag, value);
    if (fault !== null) throw ConfigError.forFlag(flag.name, fault);
    if (!Array.isArray(value)) given[name] = value;
    else if (value.length > 0) given[name] = [...value];
  }
  return given;
}

/** Null if the flag takes the value. */
function whyInvalid(flag: Flag, value: unknown): string | null {
  const { kind, choices, range = [kind === 'integer' ? -Infinity : 0, Infinity] } = flag;
  const unless = (isValid: boolean, what: string): string | null => (isValid ? null : `${shown(value)} is not ${what}`);
  switch (kind) {
    case 'text':
      if (choices === undefined) return unless(typeof value === 'string', 'a string');
      return unless(choices.includes(value as string), `one of ${choices.join(', ')}`);
    case 'list':
    case 'urls': {
      const isList = Array.isArray(value) && [...value].every((item) => typeof item === 'string' && item.trim() !== '');
      return unless(isList, 'an array of strings that are not empty');
    }
    case 'boolean':
      return unless(typeof value === 'boolean', 'true or false');
    case 'policy':
      return unless(typeof value === 'object' && value !== null && !Array.isArray(value), 'an object');
    default: {
      // A time may have a fraction, as `1.5ms` has on a command line.
      const isWhole = kind === 'count' || kind === 'integer';
      if (!(isWhole ? Number.isSafeInteger : Number.isFinite)(value))
        return unless(false, isWhole ? 'a whole number' : 'a number');
      const [min, max] = range;
      if (((value as number) >= min && (value as number) <= max) || value === flag.default) return null;
      return flag.range === undefined ? `${value} is negative` : `${value} is outside ${min}..${max}`;
    }
  }
}

function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 80));
  if (typeof value === 'bigint') return `${value}n`;
  return value === Object(value) ? 'the value' : String(value);
}

/** Suggests the option whose name differs only in case, dashes or its ending. */
function unknownOption(name: string): string {
  const plain = name.toLowerCase().replace(/[-_]/g, '');
  const near = [...FLAG_BY_OPTION.keys()].find((known) => plain !== '' && known.toLowerCase().startsWith(plain));
  return `unknown option ${shown(name)}${near === undefined ? '' : `; did you mean ${near}?`}`;
}
