// The views that show the cluster itself, and not its data.
import { ClusterView } from './cluster-view.js';

export const CLUSTER_VIEWS = [{ id: 'cluster', title: 'Cluster', icon: 'ladder', View: ClusterView }] as const;
