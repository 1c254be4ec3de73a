// The views, in the order of the navigation. The first one is shown if the address names none.
import type { FunctionComponent } from 'preact';
import { ClusterView } from '../cluster/cluster-view.js';
import { EventsView } from '../cluster/events.js';
import { PolicyView } from '../cluster/policy-view.js';
import { KeysView } from '../keys/keys-view.js';
import { LeasesView } from '../leases/leases-view.js';
import { LocksView } from '../leases/locks-view.js';
import type { IconName } from '../ui/icon.js';
import { UsersView } from '../users/users-view.js';

export interface ViewEntry {
  /** In the address: `#/keys`. */
  readonly id: string;
  readonly title: string;
  readonly icon: IconName;
  readonly View: FunctionComponent;
}

export const VIEWS: readonly ViewEntry[] = [
  { id: 'cluster', title: 'Cluster', icon: 'ladder', View: ClusterView },
  { id: 'events', title: 'Events', icon: 'list', View: EventsView },
  { id: 'policy', title: 'Policy', icon: 'sliders', View: PolicyView },
  { id: 'keys', title: 'Keys', icon: 'key', View: KeysView },
  { id: 'leases', title: 'Leases', icon: 'clock', View: LeasesView },
  { id: 'locks', title: 'Locks', icon: 'lock', View: LocksView },
  { id: 'users', title: 'Users', icon: 'users', View: UsersView },
];
