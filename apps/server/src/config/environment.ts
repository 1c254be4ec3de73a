/**
 * Flags from environment variables: UNDERSTUDY_<NAME>, and etcd's ETCD_<NAME>, which applies if ours is not set. Both in
 * capitals with underscores.
 */
import { ConfigError } from '@understudy/data-dir';
import { CombinationError } from './flag-errors.js';
import { type Flag, type FlagValue, parseArgument } from './flags/flag.js';
import { FLAGS, otherNameOf } from './flags/flag-names.js';
import { OTHER_ETCD_FLAGS, type OtherEtcdFlag, refusalOf, throwIfRefused } from './flags/other-etcd-flags.js';

export type Environment = Readonly<Record<string, string | undefined>>;

const OWN_PREFIX = 'UNDERSTUDY_';
const ETCD_PREFIX = 'ETCD_';
/** If set, an error at the start is printed with its stack, unless it is in the configuration. */
export const TRACE_VARIABLE = 'UNDERSTUDY_TRACE';

const OWN_VARIABLES: ReadonlySet<string> = new Set([
  TRACE_VARIABLE,
  ...[...FLAGS, ...OTHER_ETCD_FLAGS].flatMap(({ name }) => namesOf(OWN_PREFIX, name)),
]);

export interface EnvironmentReport {
  /** Variables with our prefix that match no flag: misspelt, or of another version. */
  readonly unknown: readonly string[];
  /** The `ETCD_*` variables that were used, by flag name. */
  readonly fromEtcd: ReadonlyMap<string, string>;
  /** Why etcd's variables that have no effect here are ignored. */
  readonly ignored: readonly string[];
}

/** Adds the values of flags that have none yet. Throws ConfigError. */
export function addFromEnvironment(env: Environment, given: Map<string, FlagValue>): EnvironmentReport {
  const ignored: string[] = [];
  const refused = new Map<OtherEtcdFlag, string>();
  const fromEtcd = new Map<string, string>();
  for (const flag of OTHER_ETCD_FLAGS) {
    const found = variableFor(flag, env);
    const refusal = found === null || given.has(flag.name) ? null : refusalOf(flag, found.text);
    if (found === null || refusal === null) continue;
    // An environment file of etcd may be used as it is.
    const isHarmless = found.isEtcds && flag.harmless === true;
    const message = `${found.variable}: ${refusal}`;
    if (isHarmless) ignored.push(message);
    else refused.set(flag, message);
  }
  throwIfRefused(refused);
  for (const flag of FLAGS) {
    const found = given.has(flag.name) ? null : variableFor(flag, env);
    // As in etcd, an empty value means the default.
    if (found === null || found.text === '') continue;
    try {
      given.set(flag.name, parseArgument(flag, found.text));
    } catch (error) {
      const { detail } = error as ConfigError;
      throw new ConfigError(`${found.variable}: ${detail}`, { option: flag.name, detail });
    }
    if (found.isEtcds) fromEtcd.set(flag.name, found.variable);
  }
  const unknown = Object.keys(env).filter((name) => name.startsWith(OWN_PREFIX) && !OWN_VARIABLES.has(name));
  return { unknown, fromEtcd, ignored };
}

/** The usual name comes first. */
function namesOf(prefix: string, name: string): string[] {
  return [name, otherNameOf(name)].map((each) => `${prefix}${each.toUpperCase().replaceAll('-', '_')}`);
}

function variableFor(
  { name, own }: Pick<Flag, 'name' | 'own'>,
  env: Environment,
): { variable: string; text: string; isEtcds: boolean } | null {
  const names = [...namesOf(OWN_PREFIX, name), ...(own === true ? [] : namesOf(ETCD_PREFIX, name))];
  const variable = names.find((each) => env[each] !== undefined);
  if (variable === undefined) return null;
  return { variable, text: withoutQuotes(env[variable] ?? ''), isEtcds: variable.startsWith(ETCD_PREFIX) };
}

/** `docker run --env-file` keeps quotes and carriage returns; systemd and shells remove them. */
function withoutQuotes(text: string): string {
  const [, , inner] = /^(["'])(.*)\1$/s.exec(text.trim()) ?? [];
  return inner ?? text.trim();
}

/** Appends the `ETCD_*` variables that set the flags at fault, since the user may not know that they apply. */
export function namingVariables(error: ConfigError, etcdVariables: readonly string[]): ConfigError {
  if (error.option === undefined) return error;
  const flags = [error.option, ...(error instanceof CombinationError ? error.others : [])];
  const named = new Set(flags.flatMap((name) => namesOf(ETCD_PREFIX, name)));
  const found = etcdVariables.filter((variable) => named.has(variable));
  if (found.length === 0) return error;
  return new ConfigError(`${error.message} (set in the environment: ${found.join(', ')})`, { ...error, cause: error });
}
