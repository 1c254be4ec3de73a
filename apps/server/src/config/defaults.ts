/** Applies the defaults of the flag table. */
import type { DefaultedOption, FlagSettings } from './flag-settings.js';
import { type Flag, optionNameOf } from './flags/flag.js';
import { DIRECT_FLAGS, FLAGS } from './flags/flag-names.js';
import type { ServerOptions } from './server-options.js';

export type FilledOptions = ServerOptions & Required<Pick<ServerOptions, DefaultedOption>>;

/** Reports a value that is ignored or adjusted, with the reason. */
export type Warn = (text: string) => void;

export const DEFAULTS = withDefaults({});

export function withDefaults(given: ServerOptions): FilledOptions {
  return valuesOf(FLAGS, given) as FilledOptions;
}

/** Picks the values that `Config` takes unchanged. */
export function flagSettings(given: FilledOptions): FlagSettings {
  return valuesOf(DIRECT_FLAGS, given) as FlagSettings;
}

function valuesOf(flags: readonly Flag[], given: object): object {
  const values: Record<string, unknown> = {};
  for (const flag of flags) {
    const name = optionNameOf(flag);
    const value: unknown = Reflect.get(given, name) ?? flag.default;
    if (value !== undefined) values[name] = value;
  }
  return values;
}
