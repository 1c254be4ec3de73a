/** Figures of the process itself: those that Node programs usually have, how late its event loop is, its open files. */
import { getHeapStatistics } from 'node:v8';
import { collectDefaultMetrics, type Metric, Registry } from 'prom-client';
import type { EventLoopLag } from './event-loop-lag.js';
import { droppedLogLines } from './log-output.js';
import { descriptorLimit, usedDescriptors } from './process-usage.js';
import { Scraped } from './scraped.js';

/** The longest interval of a timer. */
const NEVER_MS = 2 ** 31 - 1;

/** They start observers that never end, so all roles and servers of a process share them. */
let defaultMetrics: readonly Metric[] | undefined;

export function processRegistry(lag: EventLoopLag): Registry {
  const scraped = usualFigures(lag);
  scraped.quantiles(
    'understudy_event_loop_lag_seconds',
    'Event loop lag since the last scrape, at the quantiles 0.5, 0.99 and 1.',
    () => {
      const { p50, p99, max } = lag.figures;
      return [
        [{ quantile: '0.5' }, p50],
        [{ quantile: '0.99' }, p99],
        [{ quantile: '1' }, max],
      ];
    },
  );
  const files = (name: string, help: string, read: () => number): void => {
    scraped.gauges(name, help, [], () => {
      try {
        return [[{}, read()]];
      } catch {
        // The system has no /proc, or no descriptor is free.
        return [];
      }
    });
  };
  files('os_fd_used', 'Open files of the process.', usedDescriptors);
  files('os_fd_limit', 'Files that the process may have open.', descriptorLimit);
  return scraped.registry;
}

/**
 * prom-client's `process_…` and `nodejs_…`. It would measure the event loop with a timer that wakes the process all the
 * time, and include its interval in the figures, so those are replaced by the figures of `lag`.
 */
export function usualFigures(lag: EventLoopLag): Scraped {
  const scraped = new Scraped();
  const { registry } = scraped;
  defaultMetrics ??= startDefaultMetrics();
  for (const metric of defaultMetrics) registry.registerMetric(metric);
  for (const figure of ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const) {
    const name = `nodejs_eventloop_lag_${figure}_seconds`;
    registry.removeSingleMetric(name);
    scraped.gauge(name, `Event loop lag since the last scrape: ${figure}.`, () => lag.figures[figure]);
  }
  scraped.gauge(
    'understudy_heap_limit_bytes',
    'Heap size at which the process crashes.',
    () => getHeapStatistics().heap_size_limit,
  );
  scraped.counter('understudy_log_lines_dropped_total', 'Lines of the log that could not be written.', droppedLogLines);
  return scraped;
}

function startDefaultMetrics(): Metric[] {
  const register = new Registry();
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: NEVER_MS });
  return register.getMetricsAsArray().flatMap(({ name }) => register.getSingleMetric(name) ?? []);
}
