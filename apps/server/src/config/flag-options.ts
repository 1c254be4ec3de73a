/** Turns flags into options. Flags also take etcd's other spellings, and numbers that etcd would start with. */
import { ConfigError } from '@understudy/data-dir';
import { parsePolicySettings } from '@understudy/membership';
import { checkOptions } from './check-options.js';
import type { ParsedFlags } from './command-line.js';
import { parseDurationMs } from './duration.js';
import { parseFeatureGates } from './feature-gates.js';
import { type Flag, formatValue, optionNameOf } from './flags/flag.js';
import { FLAGS } from './flags/flag-names.js';
import type { ServerOptions } from './server-options.js';

/** etcd's other names of levels. Above "error", its process exits. */
const LEVELS: ReadonlyMap<string, string> = new Map([
  ['warning', 'warn'],
  ['dpanic', 'fatal'],
  ['panic', 'fatal'],
]);

/** Throws ConfigError. */
export function optionsOfFlags(flags: ParsedFlags): ServerOptions {
  const values = Object.fromEntries(FLAGS.map((flag) => [optionNameOf(flag), optionValue(flag, flags)]));
  const { configFile: _, featureGates = '', maxLearners, policy = '', logLevel, ...options } = values;
  const words = (policy as string).split(/\s+/).filter((word) => word !== '');
  const parsed = parsePolicySettings(words, maxLearners === undefined ? {} : { maxLearners: maxLearners as number });
  if (!parsed.ok) throw ConfigError.forFlag('policy', parsed.text);
  const level = (logLevel as string | undefined)?.toLowerCase();
  return checkOptions({
    ...options,
    ...parseFeatureGates(featureGates as string),
    policy: parsed.settings,
    logLevel: LEVELS.get(level ?? '') ?? level,
  });
}

/** Undefined if the flag is not given. */
function optionValue(flag: Flag, flags: ParsedFlags): unknown {
  const { name, kind } = flag;
  if (kind === 'boolean') return flags.boolean(name);
  if (kind === 'count' || kind === 'integer' || kind === 'milliseconds' || kind === 'duration') {
    return lenient(flag, flags.count(name), flags);
  }
  const text = flags.text(name);
  if (text === undefined || kind === 'text' || kind === 'policy') return text;
  if (kind === 'interval') {
    const ms = parseDurationMs(text, 1000);
    if (ms === null) throw ConfigError.forFlag(name, `"${text}" is not a duration; write 500ms, 5s or 30m`);
    return lenient(flag, ms, flags);
  }
  const list = text.split(',').flatMap((part) => part.trim() || []);
  // Commas alone are a mistake of a template: the machine must not bootstrap a cluster instead of joining one.
  const isNeeded = kind === 'urls' || name === 'initial-cluster';
  if (isNeeded && list.length === 0) throw ConfigError.forFlag(name, 'needs at least one URL');
  return list;
}

/** If etcd starts with a number that is outside the range, the nearest one is used, with a warning. */
function lenient(flag: Flag, value: number | undefined, flags: ParsedFlags): unknown {
  const rule = flag.lenient;
  if (value === undefined || rule === undefined || flag.range === undefined) return value;
  const [min, max] = flag.range;
  if ((value >= min && value <= max) || value === flag.default) return value;
  if (value === 0 && rule.zero !== undefined) return rule.zero === 'default' ? flag.default : max;
  const used = rule.beyond === 'default' ? flag.default : Math.min(Math.max(value, min), max);
  const format = (shown: unknown): string => (flag.kind === 'interval' ? formatValue(flag, shown) : String(shown));
  flags.warn?.(`--${flag.name}: ${format(value)} is outside ${format(min)}..${format(max)}; ${format(used)} is used`);
  return used;
}
