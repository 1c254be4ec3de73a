import { expect, it } from 'vitest';
import { EventLoopLag } from '../../src/telemetry/event-loop-lag.js';
import { processRegistry } from '../../src/telemetry/process-metrics.js';

it("a scrape shows how late the process' timer was since the scrape before, under both names", async () => {
  const { lag, observe } = EventLoopLag.ofTimer();
  const registry = processRegistry(lag);
  const scrape = async (): Promise<Map<string, number>> => {
    lag.measure();
    const lines = (await registry.metrics()).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    return new Map(lines.map((line) => [line.slice(0, line.lastIndexOf(' ')), Number(line.split(' ').at(-1))]));
  };
  for (let i = 0; i < 9; i++) observe(2);
  observe(500);
  const first = await scrape();
  expect(first.get('understudy_event_loop_lag_seconds{quantile="0.5"}')).toBeCloseTo(0.002, 4);
  expect(first.get('understudy_event_loop_lag_seconds{quantile="1"}')).toBeCloseTo(0.5, 2);
  expect(first.get('nodejs_eventloop_lag_mean_seconds')).toBeCloseTo(0.0518, 3);
  observe(1);
  expect((await scrape()).get('nodejs_eventloop_lag_max_seconds')).toBeCloseTo(0.001, 4);
});

it('an event loop that is held up shows in what the runtime samples, without the interval of the samples', async () => {
  const lag = EventLoopLag.sampled();
  const holdUpAndLook = (): number => {
    const until = performance.now() + 1400;
    while (performance.now() < until);
    lag.measure();
    return lag.figures.max;
  };
  // Its first sample only begins the measurement.
  await expect.poll(holdUpAndLook, { timeout: 15_000 }).toBeGreaterThan(0.2);
  expect(lag.figures.max).toBeLessThan(1.2);
}, 20_000);
