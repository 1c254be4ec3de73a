import { seededRandom, testSeed } from '@understudy/testbed';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => void vi.unstubAllEnvs());

it("a property test runs with the run's seed", async () => {
  await expect(fc.assert(fc.property(fc.nat(), () => false))).rejects.toThrow(`seed: ${testSeed()},`);
});

it('bytes are equal only with the same content and class', () => {
  expect(Uint8Array.of(0, 1, 2).subarray(1)).toEqual(Uint8Array.of(1, 2));
  expect(Uint8Array.of(1, 3)).not.toEqual(Uint8Array.of(1, 2));
  expect(Buffer.of(1, 2)).not.toStrictEqual(Uint8Array.of(1, 2));
});

it('random choices depend only on TEST_SEED', () => {
  const draw = (seed: string): number[] => {
    vi.stubEnv('TEST_SEED', seed);
    return Array.from({ length: 5 }, seededRandom());
  };
  expect(draw('7')).toEqual(draw('7'));
  expect(new Set([...draw('7'), ...draw('8')]).size).toBe(10);
});

it.each(['0', '1.5', 'seven', '1e10'])('the seed %s is refused', (seed) => {
  vi.stubEnv('TEST_SEED', seed);
  expect(testSeed).toThrow(`TEST_SEED is '${seed}'`);
});
