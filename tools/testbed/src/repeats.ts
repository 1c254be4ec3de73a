/** How often long tests repeat their steps. Continuous integration has less time, and uses a third. */

export function repeats(times: number): number {
  return process.env['UNDERSTUDY_TIER'] === 'ci-long' ? Math.ceil(times / 3) : times;
}
