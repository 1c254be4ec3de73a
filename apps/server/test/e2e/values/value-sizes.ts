/** The sizes of values, dense where a buffer, a frame or a threshold of the server may end. */
const KIB = 1024;
/** Headers come on top of a value, so a boundary is reached by a value that is up to this much shorter. */
const HEADER_BYTES = 160;
const BOUNDARIES = [0.25, 1, 3, 4, 8, 16, 32, 64].map((count) => count * KIB);
const LARGE_BOUNDARIES = [128, 256, 512, 1024].map((count) => count * KIB);
/** The default of `--max-request-bytes`, less the other fields of a put. */
const LARGEST_BYTES = 1536 * KIB - 16;

export const KEY_COUNT = 240;

/** Returns one size for each key. `pass` counts how often all keys were written. */
export type Sizes = (random: () => number, pass: number) => number[];

/** About 3 MB, which enter the cache when they are written. Two such passes overwrite the cache of a new member. */
export const cachedSizes: Sizes = (random) =>
  Array.from({ length: KEY_COUNT }, (_, index) => near((index % 4 === 0 ? 3 : 15) * KIB, random));

/** About 4 MB. The largest sizes take turns. */
export const allSizes: Sizes = (random, pass) => {
  const powers = Array.from({ length: 17 }, (_, exponent) => 2 ** exponent);
  const large = LARGE_BOUNDARIES[pass % (LARGE_BOUNDARIES.length + 1)];
  const sizes = powers.flatMap((power) => [power - 1, power, power + 1]);
  sizes.push(large === undefined ? LARGEST_BYTES : near(large, random));
  while (sizes.length < KEY_COUNT) sizes.push(near(BOUNDARIES[sizes.length % BOUNDARIES.length] as number, random));
  return sizes;
};

const near = (boundary: number, random: () => number): number => boundary + 8 - Math.floor(random() * HEADER_BYTES);
