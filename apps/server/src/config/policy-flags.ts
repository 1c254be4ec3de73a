/** The membership policy is checked with all other options, so that no data directory is created for a wrong one. */
import { definedSettings, faultOfPolicy } from '@understudy/cluster/internal';
import { ConfigError } from '@understudy/data-dir';
import type { PolicyBasis, PolicySettings } from '@understudy/membership';

/** `basis` has the settings of this server on which the policy's defaults and limits depend. */
export function checkedPolicy(given: PolicySettings, basis: PolicyBasis): PolicySettings {
  const fault = faultOfPolicy(given, basis);
  if (fault !== null) throw ConfigError.forFlag('policy', fault);
  return definedSettings(given);
}
