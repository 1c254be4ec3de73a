/**
 * The text form of the policy: `failoverAfter=2s autoPromote=join,size activeSize=auto`. A setting has the name of its
 * field without the unit. This file only parses; `resolvePolicy` checks the values.
 */
import type { PromoteTriggers } from '../view/cluster-view.js';
import { formatDuration, parseLongDuration } from './duration.js';
import type { Policy, PolicySettings } from './policy.js';

export type PolicySettingsResult =
  | { readonly ok: true; readonly settings: PolicySettings }
  /** `field` is the name as it was given. */
  | { readonly ok: false; readonly field: string; readonly text: string };

/** The text form of one field; `parse` returns undefined for a text that it does not accept. */
interface Notation<T> {
  readonly parse: (text: string) => T | undefined;
  readonly format: (value: T) => string;
  /** The accepted form, for the error. */
  readonly expects: string;
}

const COUNT: Notation<number> = {
  parse: (text) => (/^\d{1,15}$/.test(text) ? Number(text) : undefined),
  format: String,
  expects: 'a whole number',
};
const DURATION: Notation<number> = {
  parse: parseLongDuration,
  format: formatDuration,
  expects: 'a duration like 500ms, 15s, 1m30s or 2h',
};
const FLAG: Notation<boolean> = {
  parse: (text) => (text === 'true' || text === 'on' ? true : text === 'false' || text === 'off' ? false : undefined),
  format: String,
  expects: 'true or false',
};
const FLAG_OR_AUTO: Notation<boolean | 'auto'> = {
  parse: (text) => (text === 'auto' ? 'auto' : FLAG.parse(text)),
  format: String,
  expects: 'true, false or auto',
};
const SIZE: Notation<number | 'auto'> = {
  parse: (text) => (text === 'auto' ? 'auto' : COUNT.parse(text)),
  format: String,
  expects: 'a whole number or auto',
};
const TRIGGERS: Notation<PromoteTriggers> = {
  parse: parseTriggers,
  format: formatTriggers,
  expects: 'all, none, or some of join,size,failover',
};
const SPREAD: Notation<Policy['spreadBy']> = {
  parse: (text) => (text === 'zone' || text === 'none' ? text : undefined),
  format: String,
  expects: 'zone or none',
};

type Field = Exclude<keyof Policy, 'activeSizeBy'>;
type Setting = {
  [F in Field]: { readonly name: string; readonly field: F; readonly notation: Notation<Policy[F]> };
}[Field];

const SETTINGS: readonly Setting[] = [
  { name: 'activeSize', field: 'activeSize', notation: SIZE },
  { name: 'autoPromote', field: 'autoPromote', notation: TRIGGERS },
  { name: 'paused', field: 'paused', notation: FLAG },
  { name: 'stabilizationTime', field: 'stabilizationTimeMs', notation: DURATION },
  { name: 'promoteMaxLag', field: 'promoteMaxLag', notation: COUNT },
  { name: 'maxLearners', field: 'maxLearners', notation: COUNT },
  { name: 'maxReaders', field: 'maxReaders', notation: COUNT },
  { name: 'failoverAfter', field: 'failoverAfterMs', notation: DURATION },
  { name: 'removeDelay', field: 'removeDelayMs', notation: DURATION },
  { name: 'learnerStall', field: 'learnerStallMs', notation: DURATION },
  { name: 'maxAutoRemovals', field: 'maxAutoRemovals', notation: COUNT },
  { name: 'removalWindow', field: 'removalWindowMs', notation: DURATION },
  { name: 'standbySyncInterval', field: 'standbySyncIntervalMs', notation: DURATION },
  { name: 'warmReserve', field: 'warmReserve', notation: FLAG_OR_AUTO },
  { name: 'spreadBy', field: 'spreadBy', notation: SPREAD },
];

/**
 * Returns `current` with the settings of `words` (each `name=value`) applied. The value `default` removes a setting. If
 * one word is wrong, nothing is changed.
 */
export function parsePolicySettings(words: readonly string[], current: PolicySettings = {}): PolicySettingsResult {
  const settings: Record<string, unknown> = { ...current };
  const seen = new Set<string>();
  for (const word of words) {
    const cut = word.indexOf('=');
    if (cut < 1) return { ok: false, field: word, text: `'${word}' is not of the form name=value` };
    const [name, value] = [word.slice(0, cut), word.slice(cut + 1)];
    const setting = SETTINGS.find((candidate) => candidate.name === name);
    if (setting === undefined) return { ok: false, field: name, text: unknownSetting(name) };
    if (seen.has(name)) return { ok: false, field: name, text: `${name} is given twice` };
    seen.add(name);
    if (value === 'default') {
      delete settings[setting.field];
      continue;
    }
    const parsed = setting.notation.parse(value);
    if (parsed === undefined) {
      return { ok: false, field: name, text: `${name} must be ${setting.notation.expects}, not '${value}'` };
    }
    settings[setting.field] = parsed;
  }
  return { ok: true, settings: settings as PolicySettings };
}

/** The settings in their text form, one a line, in a fixed order. A whole policy gives all of them. */
export function formatPolicySettings(settings: PolicySettings): string[] {
  return SETTINGS.flatMap((setting) => {
    const value = settings[setting.field];
    return value === undefined ? [] : [`${setting.name}=${formatValue(setting, value)}`];
  });
}

/** The names of all settings, in the order of `formatPolicySettings`. */
export function policySettingNames(): string[] {
  return SETTINGS.map(({ name }) => name);
}

function formatValue(setting: Setting, value: Policy[keyof Policy]): string {
  // The type of the table ties each field to its notation; the compiler loses that in the union.
  return (setting.notation as Notation<Policy[keyof Policy]>).format(value);
}

function unknownSetting(name: string): string {
  return `there is no policy setting '${name}'; there are ${policySettingNames().join(', ')}`;
}

/** Parses `join,size`, `all` or `none`; triggers that are not named are off. Also used for a member's `--promote=`. */
export function parseTriggers(text: string): PromoteTriggers | undefined {
  const names = text === 'all' ? ['join', 'size', 'failover'] : text === 'none' ? [] : text.split(',');
  const known = names.every((name) => name === 'join' || name === 'size' || name === 'failover');
  if (!known || new Set(names).size < names.length) return undefined;
  return { join: names.includes('join'), size: names.includes('size'), failover: names.includes('failover') };
}

export function formatTriggers(triggers: PromoteTriggers): string {
  const names = (['join', 'size', 'failover'] as const).filter((name) => triggers[name]);
  return names.length === 0 ? 'none' : names.join(',');
}
