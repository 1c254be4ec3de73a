// The health that the page shows: that of the cluster, unless the page has lost its connection. Pure.
import type { ClusterPicture } from '@understudy/client';
import { type ClusterHealth, clusterHealth } from '@understudy/protocol/internal';
import { time } from '../ui/format.js';

interface ShownHealth {
  readonly level: ClusterHealth['level'] | 'Disconnected';
  readonly tone: 'good' | 'warn' | 'bad';
  readonly sentence: string;
}

export function healthOf({ state, lost }: ClusterPicture): ShownHealth {
  if (lost !== undefined) {
    const sentence = `No machine answers this page: what you see is from ${time(state.timeMs)}.`;
    return { level: 'Disconnected', tone: 'bad', sentence };
  }
  const { level, isUrgent, sentence } = clusterHealth(state);
  return { level, sentence, tone: isUrgent ? 'bad' : level === 'Healthy' ? 'good' : 'warn' };
}
