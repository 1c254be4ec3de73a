import { sized } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { ALL_ACTIONS } from './model/all-actions.js';
import { live } from './model/world.js';

const CLUSTERS = sized({ smallest: 100, full: 1_000 });

it(`the planner breaks no rule in 1,000 random steps of each of ${CLUSTERS} clusters`, () => {
  const { broken, actions } = live(1, CLUSTERS, 1_000);
  expect(broken).toBe('');
  expect([...actions.keys()].sort()).toEqual(ALL_ACTIONS);
}, 2_400_000);
