/** The membership policy is checked with all other options, so that no data directory is created for a wrong one. */
import { ConfigError } from '@understudy/data-dir';
import { type PolicyBasis, type PolicySettings, resolvePolicy } from '@understudy/membership';

/** `basis` has the settings of this server on which the policy's defaults and limits depend. */
export function checkedPolicy(given: PolicySettings, basis: PolicyBasis): PolicySettings {
  const result = resolvePolicy(given, basis);
  if (!result.ok) throw ConfigError.forFlag('policy', result.text);
  const known = Object.keys(result.policy).filter((name) => name !== 'activeSizeBy');
  const settings = Object.entries(given).filter(([, value]) => value !== undefined && value !== null);
  const [unknown] = settings.find(([name]) => !known.includes(name)) ?? [];
  if (unknown === undefined) return Object.fromEntries(settings);
  throw ConfigError.forFlag('policy', `${JSON.stringify(unknown)} is not one of ${known.join(', ')}`);
}
