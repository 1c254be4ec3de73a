// The views, in the order of the navigation. The first one is shown if the address names none.
import type { FunctionComponent } from 'preact';
import { CLUSTER_VIEWS } from '../cluster/cluster-views.js';
import type { IconName } from '../ui/icon.js';

export interface ViewEntry {
  /** In the address: `#/keys`. */
  readonly id: string;
  readonly title: string;
  readonly icon: IconName;
  readonly View: FunctionComponent;
}

export const VIEWS: readonly ViewEntry[] = [...CLUSTER_VIEWS];
