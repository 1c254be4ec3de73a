/** Those tests of the last release that use only exports pass with today's packages. */
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** What may differ, each with its reason. */
const DIFFERENCES: readonly RegExp[] = [
  // They read or start sources.
  /^(packages\/client\/test\/types|apps\/server\/test\/young-generation)\.test/,
  // It makes its damaged files with `writeSnapshot`, which refuses to finish them.
  /mvcc\/test\/snapshot\.test\.ts: .*header does not match its records/,
  // The vote moves to the same learner, by one joint change instead of a promotion and a removal.
  /membership\/test\/vote-move\.test\.ts: goes to a learner with a lower ordinal$/,
  // Its rules predate the balancing of zones outside Kubernetes, for which a standby is reserved.
  /membership\/test\/random-life\.test\.ts: breaks no rule in 20,000 random steps/,
  // It lists all services, of which there are more.
  /^packages\/protocol\/test\/generated\.test.*(table|method|service)/,
];

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 900_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  const { passed, failures } = await runTests(programs, programs.tests);
  expect(failures.filter((line) => !DIFFERENCES.some((known) => known.test(line)))).toEqual([]);
  expect(passed).toBeGreaterThan(1000);
});
