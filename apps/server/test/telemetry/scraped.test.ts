import { expect, it } from 'vitest';
import { type Row, Scraped } from '../../src/telemetry/scraped.js';

it('a gauge without labels has a sample only while there is a value', async () => {
  const scraped = new Scraped();
  const rows: Row[] = [[{}, 1]];
  scraped.gauges('tolerance', 'On the leader.', [], () => rows.splice(0));
  expect(await scraped.registry.metrics()).toMatch(/^tolerance 1$/m);
  expect(await scraped.registry.metrics()).not.toMatch(/^tolerance/m);
});
