import { sized } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { killLeaders } from './leader-kills.js';

it('no answer is lost when leaders are killed under 16 writers', { timeout: 1_200_000 }, async () => {
  const { slowestMs, refused } = await killLeaders(sized({ smallest: 10, full: 50 }));
  expect(refused).toEqual([]);
  expect(slowestMs).toBeLessThan(3_000);
});
