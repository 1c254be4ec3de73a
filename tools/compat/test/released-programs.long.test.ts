/** Those tests of the last release that use only exports pass with today's packages. */
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** The tests that fail, by file and exact title, with the reason. An entry whose test passes is an error too. */
const DIFFERENCES: Readonly<Record<string, readonly string[]>> = {
  // It reads sources.
  'packages/client/test/types.test.ts': ['the package exports the type of every response'],
};

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 1_800_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  const { passed, failures } = await runTests(programs, programs.tests);
  const expected = Object.entries(DIFFERENCES).flatMap(([file, titles]) => titles.map((title) => `${file}: ${title}`));
  expect(failures.sort()).toEqual(expected.sort());
  expect(passed).toBeGreaterThan(1000);
});
