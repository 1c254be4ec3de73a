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
      fallback: '1h',
      own: true,
      help: 'how long all members run a new release before the cluster raises its version, which ends the way back',
    },
    {
      name: 'max-cluster-version',
      kind: 'count',
      value: 'version',
      fallback: String(NEWEST_CLUSTER_VERSION),
      own: true,
      help: 'holds the cluster at this version while one member has the flag',
    },
  ],
};
