/** The size of campaigns and soaks: how many seeds, rounds or seconds. TEST_SIZE selects it; the default is `full`. */

export type Size = 'smallest' | 'full';

/** The value for the size of this run. Throws if TEST_SIZE names no size. */
export function sized<T>(values: Readonly<Record<Size, T>>): T {
  const size = process.env['TEST_SIZE'] || 'full';
  if (size === 'smallest' || size === 'full') return values[size];
  throw new Error(`TEST_SIZE is '${size}'; it must be smallest or full`);
}
