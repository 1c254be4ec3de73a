/**
 * Machines whose flags name different initial members could each count a shared one, and bootstrap two clusters. So a
 * waiting machine announces a digest of its initial members, and none bootstraps while they differ. Pure.
 */

import { listDigest } from '@understudy/cluster/internal';
import type { Config } from '../config/config.js';
import { initialUrls } from './sources/flags.js';

/** Undefined unless the flags have the list. SRV records are read once and may appear gradually, so they may never agree. */
export function ownListDigest(config: Config): string | undefined {
  return config.srv || config.initialCluster.length === 0 ? undefined : listDigest(initialUrls(config));
}
