/** The standby's own metrics, on --listen-metrics-urls: its client port redirects to the cluster. */

import type { StandbyLoop } from '@understudy/cluster/internal/machine';
import type { ProbeSource } from '@understudy/rpc-server';
import { Registry } from 'prom-client';
import { EventLoopLag } from '../telemetry/event-loop-lag.js';
import { usualFigures } from '../telemetry/process-metrics.js';

export function standbyMetrics(
  loop: Pick<StandbyLoop, 'registered' | 'sinceSyncMs'>,
  ...others: Registry[]
): ProbeSource['metrics'] {
  const lag = EventLoopLag.sampled();
  const figures = usualFigures(lag);
  figures.gauge('understudy_standby', 'Whether this process is a standby.', () => 1);
  figures.gauge('understudy_standby_registered', 'Whether this standby is connected to the leader.', () =>
    loop.registered ? 1 : 0,
  );
  figures.gauge(
    'understudy_standby_sync_age_seconds',
    'Time since the last report of the cluster; -1 for never.',
    () => (loop.sinceSyncMs === null ? -1 : loop.sinceSyncMs / 1000),
  );
  const registry = Registry.merge([figures.registry, ...others]);
  return async () => {
    lag.measure();
    return { contentType: registry.contentType, text: await registry.metrics() };
  };
}
