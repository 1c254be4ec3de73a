/** The seed of all randomized tests. It is fixed unless TEST_SEED is set, so that a failure can be reproduced. */
import { createHash } from 'node:crypto';

const DEFAULT_SEED = 1;
export const MAX_SEED = 1_000_000_000;

/** Throws if TEST_SEED is set to anything but an integer from 1 to `MAX_SEED`. */
export function testSeed(): number {
  const text = process.env['TEST_SEED'] ?? '';
  const seed = text === '' ? DEFAULT_SEED : Number(text);
  if (Number.isInteger(seed) && seed >= 1 && seed <= MAX_SEED) return seed;
  throw new Error(`TEST_SEED is '${text}'; it must be an integer from 1 to ${MAX_SEED}`);
}

/** A replacement for `Math.random` whose sequence depends only on the seed. */
export function seededRandom(seed = testSeed()): () => number {
  let state = Buffer.from(String(seed));
  return () => {
    state = createHash('sha256').update(state).digest();
    return state.readUInt32BE() / 2 ** 32;
  };
}

/** Returns a copy in an order that `random` decides. */
export function shuffled<T>(items: readonly T[], random: () => number): T[] {
  return items
    .map((item) => ({ item, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}
