/** `--config-file`: YAML with flag names as keys, as in etcd. */
import { ConfigError } from '@understudy/data-dir';
import { readYaml, type YamlFile } from '@understudy/data-dir/internal/yaml-file';
import { type Flag, type FlagValue, parseInteger, parseValue } from './flags/flag.js';
import { flagOf, otherEtcdFlagOf, ownNameOf } from './flags/flag-names.js';
import { type OtherEtcdFlag, refusalOf } from './flags/other-etcd-flags.js';

/** The sections, by their path, each with the flags of its keys. */
const SECTIONS: Readonly<Record<string, (key: string) => string>> = {
  'client-transport-security': (key) => CLIENT_TLS[key] ?? key,
  'peer-transport-security': (key) => `peer-${PEER_TLS[key] ?? key}`,
  'socket-options': (key) => `socket-${key}`,
  'discovery-config': (key) => `discovery-${key}`,
  'discovery-config.client': (key) => `discovery-${key}`,
  'discovery-config.client.secure': (key) => `discovery-${key}`,
  'discovery-config.client.auth': (key) => (key === 'username' ? 'discovery-user' : `discovery-${key}`),
};
/** Keys of the TLS sections that differ from their flags. */
const CLIENT_TLS: Readonly<Record<string, string>> = {
  'allowed-cn': 'client-cert-allowed-cn',
  'allowed-hostname': 'client-cert-allowed-hostname',
  'skip-client-san-verification': 'peer-skip-client-san-verification',
};
const PEER_TLS: Readonly<Record<string, string>> = {
  'allowed-cn': 'cert-allowed-cn',
  'allowed-hostname': 'cert-allowed-hostname',
};

/** In etcd's files durations are whole nanoseconds. No duration of ours is as short as this number would be then. */
const MIN_NANOSECONDS = 1_000_000;

/** Adds the values of flags that have none yet. Returns what was ignored, and why. Throws ConfigError. */
export function addFromFile(file: string, given: Map<string, FlagValue>): readonly string[] {
  const yaml = readYaml(file, (detail) => ConfigError.forFlag('config-file', detail));
  const values = valuesIn(file, yaml);
  if (values.size === 0) {
    // A file that a failed copy has emptied must not start a lone server without any protection.
    if (yaml.isBlank && ![...given.keys()].some((name) => flagOf(name)?.kind === 'urls')) {
      throw ConfigError.forFlag(
        'config-file',
        `${file} is empty, and no flag gives a URL; fill it in, or omit the flag for a default server`,
      );
    }
    return [`--config-file: ${file} is empty, so flags that are not set elsewhere have their defaults`];
  }
  const ignored: string[] = [];
  const refused: string[] = [];
  for (const [written, text] of values) {
    if (text === '') continue;
    const other = otherEtcdFlagOf(written);
    const flag = flagOf(written);
    if (other !== undefined) {
      const refusal = refusalOf(other, isDuration(other) ? withUnit(text) : text);
      if (refusal !== null) (other.harmless === true ? ignored : refused).push(refusal);
    } else if (flag === undefined) {
      throw ConfigError.forFlag('config-file', `${file}: unknown flag ${JSON.stringify(written.slice(0, 80))}`);
    } else if (!given.has(flag.name)) {
      try {
        given.set(flag.name, parseValue(flag, asOnCommandLine(flag, text)));
      } catch (error) {
        throw ConfigError.forFlag('config-file', `${file}: ${written}: ${(error as ConfigError).detail}`);
      }
    }
  }
  if (refused.length > 0) throw ConfigError.forFlag('config-file', `${file}: ${refused.join('; ')}`);
  return ignored;
}

function asOnCommandLine({ kind, value }: Flag, text: string): string {
  if (kind === 'boolean') return plainBoolean(text);
  return value === 'duration' ? withUnit(text) : text;
}

/** etcd's YAML parser accepts more words for booleans. Any other text stays as it is. */
function plainBoolean(text: string): string {
  return text.replace(/^(true|yes|on)$/i, 'true').replace(/^(false|no|off)$/i, 'false');
}

function withUnit(text: string): string {
  const nanoseconds = parseInteger(text) ?? 0;
  return nanoseconds >= MIN_NANOSECONDS ? `${nanoseconds}ns` : text;
}

function isDuration({ accepted }: OtherEtcdFlag): boolean {
  return accepted !== 'any' && accepted.some((value) => /^\d+m?s$/.test(value));
}

/**
 * Values by flag name, as on a command line: text stays as it was typed, even if YAML would parse it as a number, a
 * date or a boolean. Throws ConfigError if the file cannot be used.
 */
function valuesIn(file: string, { content, anchored }: YamlFile): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  if (content === null || content === undefined) return values;
  if (typeof content !== 'object' || Array.isArray(content)) {
    throw ConfigError.forFlag('config-file', `${file} must have flag names as keys`);
  }
  // A key that only holds values for `<<` or an alias may have any name.
  const isSetting = (key: string): boolean => Object.hasOwn(SECTIONS, key) || ownNameOf(key) !== null;
  const settings = Object.entries(content).filter(([key]) => !anchored.has(key) || isSetting(key));
  addSection(file, '', Object.fromEntries(settings), values);
  return values;
}

function addSection(file: string, path: string, content: object, values: Map<string, string>): void {
  const flagFor = SECTIONS[path] ?? ((key: string) => key);
  for (const [key, value] of Object.entries(content)) {
    const inner = path === '' ? key : `${path}.${key}`;
    if (flagOf(inner)?.kind === 'policy') values.set(inner, settingsIn(file, inner, value).join(' '));
    else if (!Object.hasOwn(SECTIONS, inner)) values.set(flagFor(key), textOf(file, inner, value));
    else if (value === null || value === undefined) continue;
    else if (typeof value === 'object' && !Array.isArray(value)) addSection(file, inner, value, values);
    else throw ConfigError.forFlag('config-file', `${file}: ${inner} must be a section, with keys of its own`);
  }
}

/** The words `name=value` of a text, a map, or a list of either. As for flags, an empty value means the default. */
function settingsIn(file: string, key: string, value: unknown): string[] {
  return [value].flat().flatMap((item) => {
    if (typeof item !== 'object' || item === null || Array.isArray(item)) return textOf(file, key, item);
    return Object.entries(item).flatMap(([name, setting]) => {
      const text = textOf(file, `${key}.${name}`, setting);
      return text === '' ? [] : `${name}=${plainBoolean(text)}`;
    });
  });
}

function textOf(file: string, key: string, value: unknown): string {
  const items: readonly unknown[] = Array.isArray(value) ? value.flat() : [value];
  if (items.some((item) => typeof item === 'object' && item !== null)) {
    throw ConfigError.forFlag('config-file', `${file}: ${key} must be a value or a list of values`);
  }
  return items.join(',');
}
