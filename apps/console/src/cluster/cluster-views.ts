// The views that show the cluster itself, and not its data.
import { ClusterView } from './cluster-view.js';
import { EventsView } from './events.js';
import { PolicyView } from './policy-view.js';

export const CLUSTER_VIEWS = [
  { id: 'cluster', title: 'Cluster', icon: 'ladder', View: ClusterView },
  { id: 'events', title: 'Events', icon: 'list', View: EventsView },
  { id: 'policy', title: 'Policy', icon: 'sliders', View: PolicyView },
] as const;
