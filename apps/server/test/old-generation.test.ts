import { expect, it } from 'vitest';
import { nextGrowthPercent } from '../src/old-generation.js';

const percentAfter = (intervalsMs: readonly number[]): number => intervalsMs.reduce(nextGrowthPercent, 60);

it('the old generation may grow more while it is collected often, up to a limit', () => {
  expect(percentAfter([100, 200, 400, 400])).toBe(240);
  expect(percentAfter(new Array(20).fill(10))).toBe(480);
});

it('one long time without a collection ends that', () => {
  expect(percentAfter([10, 10, 10, 5000])).toBe(60);
});
