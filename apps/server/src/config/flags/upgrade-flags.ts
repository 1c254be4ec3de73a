/** Flags for upgrades and downgrades. */
import { DEFAULT_VERSION_DELAY_MS, NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import type { FlagGroup } from './flag.js';

export const UPGRADE_FLAGS: FlagGroup = {
  heading: 'Upgrades',
  flags: [
    {
      name: 'cluster-version-delay',
      kind: 'duration',
      value: 'duration',
      own: true,
      default: DEFAULT_VERSION_DELAY_MS,
      shared: 'value',
      help: 'how long all members must run a new release before the cluster version is raised; after that, a downgrade is not possible',
    },
    {
      name: 'max-cluster-version',
      kind: 'count',
      value: 'version',
      own: true,
      range: [1, NEWEST_CLUSTER_VERSION],
      default: NEWEST_CLUSTER_VERSION,
      help: 'cap the cluster version at this value while any member has the flag',
    },
  ],
};
