/** The standby's own probes and metrics, on --listen-metrics-urls: its client port redirects to the cluster. */

import type { StandbyLoop } from '@understudy/cluster/internal';
import type { ProbeSource } from '@understudy/rpc-server';
import { Registry } from 'prom-client';
import { EventLoopLag } from '../telemetry/event-loop-lag.js';
import { usualFigures } from '../telemetry/process-metrics.js';
import { VERSION_REPORT } from '../version.js';

export function standbyProbes(loop: StandbyLoop, certificates: Registry): ProbeSource {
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
  const registry = Registry.merge([figures.registry, certificates]);
  return {
    version: VERSION_REPORT,
    live: () => true,
    notReady: async () => notReady(loop),
    metrics: async () => {
      lag.measure();
      return { contentType: registry.contentType, text: await registry.metrics() };
    },
  };
}

/** A standby is ready if it can send clients to a member and is registered with the leader. */
function notReady(loop: StandbyLoop): string | null {
  if (loop.registered) return null;
  return loop.waitsFor ?? (loop.cluster === null ? 'no cluster is known yet' : 'not registered with a leader');
}
