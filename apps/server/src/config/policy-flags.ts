/**
 * The flags for the membership policy: `--policy`, and etcd's `--max-learners`. They are checked with all other flags,
 * so that a wrong setting is refused before a data directory is created.
 */
import { ConfigError } from '@understudy/data-dir';
import { type PolicyBasis, type PolicySettings, parsePolicySettings, resolvePolicy } from '@understudy/membership';
import type { ParsedFlags } from './command-line.js';
import { inRange } from './flag-values.js';

/** The range of the policy's `maxLearners`. Every member that is added is a learner first, so one is the least. */
const LEARNERS = [1, 64] as const;

/** `basis` has the settings of this server on which the policy's defaults and limits depend. */
export function policyOfFlags(flags: ParsedFlags, basis: PolicyBasis): PolicySettings {
  const words = (flags.text('policy') ?? '').split(/\s+/).filter((word) => word !== '');
  const isGiven = flags.count('max-learners') !== undefined;
  const parsed = parsePolicySettings(
    words,
    isGiven ? { maxLearners: inRange(flags, 'max-learners', 1, ...LEARNERS) } : {},
  );
  if (!parsed.ok) throw new ConfigError(`--policy: ${parsed.text}`);
  const { settings } = parsed;
  const result = resolvePolicy(settings, basis);
  if (result.ok) return settings;
  throw new ConfigError(`--policy: ${result.text}`);
}
