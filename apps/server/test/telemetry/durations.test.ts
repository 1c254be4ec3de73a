import { Registry } from 'prom-client';
import { expect, it } from 'vitest';
import { DurationHistogram, Durations } from '../../src/telemetry/durations.js';

it('a duration is in the first bucket whose bound it does not exceed', () => {
  const durations = new Durations([0.1, 0.2, 0.4, 0.8]);
  for (const ms of [0, 0.1, 0.11, 0.2, 0.21, 0.4, 0.8, 0.81, 1e12]) durations.observe(ms);
  expect(durations.counts).toEqual([2, 2, 2, 1, 2]);
});

it('a histogram has the text form of Prometheus: buckets that add up, the sum in seconds, the count', async () => {
  const registry = new Registry();
  const options = { name: 'took_seconds', help: 'Time.', labelNames: ['op'], firstMs: 1, bounds: 2 };
  const histogram = new DurationHistogram({ ...options, registers: [registry] });
  const put = histogram.add({ op: 'Put' });
  for (const ms of [0.5, 1.5, 8]) put.observe(ms);
  expect((await registry.metrics()).trim().split('\n')).toEqual([
    '# HELP took_seconds Time.',
    '# TYPE took_seconds histogram',
    'took_seconds_bucket{op="Put",le="0.001"} 1',
    'took_seconds_bucket{op="Put",le="0.002"} 2',
    'took_seconds_bucket{op="Put",le="+Inf"} 3',
    'took_seconds_sum{op="Put"} 0.01',
    'took_seconds_count{op="Put"} 3',
  ]);
});
