/**
 * Machines whose flags name different initial members could each count a shared one, and bootstrap two clusters. So a
 * waiting machine announces a digest of its initial members, and none bootstraps while they differ. Pure.
 */

import { type Answer, type Decision, listDigest, mustAnswer, waitFor } from '@understudy/cluster/internal';
import type { Config } from '../config/config.js';
import type { DecisionOptions } from './decision.js';
import { bootstrapOptions } from './initial-cluster.js';
import { initialUrls } from './sources/flags.js';

/** Undefined unless the flags have the list. SRV records are read once and may appear gradually, so they may never agree. */
export function ownListDigest(config: Config): string | undefined {
  return config.srv || config.initialCluster.length === 0 ? undefined : listDigest(initialUrls(config));
}

/** A machine without a digest does not object: it only joins, or runs an earlier release. */
export function ifListsAgree(decision: Decision, machines: readonly Answer[], config: DecisionOptions): Decision {
  const own = ownListDigest(config);
  const isNewCluster = decision.kind === 'wait' || (decision.kind === 'bootstrap' && decision.isFounding);
  if (own === undefined || !isNewCluster) return decision;
  const options = bootstrapOptions(config);
  const differing = machines
    .filter((answer) => answer.kind === 'none' && answer.view !== undefined && answer.view !== own)
    .map(({ url }) => url)
    .filter((url) => mustAnswer(url, options));
  if (differing.length === 0) return decision;
  return waitFor(
    `the initial members of this machine differ from those of ${differing.join(', ')}; give all machines the same --join and --bootstrap-expect`,
  );
}
