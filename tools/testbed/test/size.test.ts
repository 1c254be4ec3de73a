import { afterEach, expect, it, vi } from 'vitest';
import { sized } from '../src/index.js';

const ROUNDS = { smallest: 1, full: 5 };

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['smallest', 1],
  ['full', 5],
  [undefined, 5],
])('TEST_SIZE=%s selects %i rounds', (size, rounds) => {
  vi.stubEnv('TEST_SIZE', size);
  expect(sized(ROUNDS)).toBe(rounds);
});

it('an unknown size is refused', () => {
  vi.stubEnv('TEST_SIZE', 'small');
  expect(() => sized(ROUNDS)).toThrow('smallest or full');
});
