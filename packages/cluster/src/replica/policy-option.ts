/** The `policy` option only begins a cluster's policy. A user who edits it later has to hear that this changes nothing. */

import { isDeepStrictEqual } from 'node:util';
import type { CurrentPolicy } from '../ladder/current-policy.js';
import type { ReplicaConfig } from './options.js';

/** A replica has one config, and may become a member many times. */
const warned = new WeakSet<ReplicaConfig>();

/** To be called when the member has caught up. */
export function warnOfIgnoredPolicy(config: ReplicaConfig, { policy }: CurrentPolicy): void {
  const inForce: Record<string, unknown> = { spareLearners: false, ...policy };
  const ignored = Object.entries(config.givenPolicy)
    // The leader replaces an `activeSize` of `auto` by a number.
    .filter(([name, value]) => !isDeepStrictEqual(value, inForce[name]) && !(value === 'auto' && policy.activeSizeBy))
    .map(([name, value]) => `${name} is ${JSON.stringify(inForce[name])}, not ${JSON.stringify(value)}`);
  if (ignored.length === 0 || warned.has(config)) return;
  warned.add(config);
  config.logger.warn(
    { code: 'policy-ignored' },
    `the policy option applies only to a new cluster. In this one, ${ignored.join('; ')}. Call setPolicy() to change the cluster, or update the option`,
  );
}
