/** Flags for the time between two releases. */
import { NEWEST_CLUSTER_VERSION } from '@understudy/state-machine';
import type { FlagGroup } from './flag.js';

export const UPGRADE_FLAGS: FlagGroup = {
  heading: 'Upgrades',
  flags: [
    {
      name: 'cluster-version-delay',
      kind: 'duration',
      value: 'duration',
      own: true,
      default: 3_600_000,
      help: 'how long all members run a new release before the cluster raises its version, which ends the way back',
    },
    {
      name: 'max-cluster-version',
      kind: 'count',
      value: 'version',
      own: true,
      range: [1, NEWEST_CLUSTER_VERSION],
      default: NEWEST_CLUSTER_VERSION,
      help: 'holds the cluster at this version while one member has the flag',
    },
  ],
};
