/** Those tests of the last release that use only exports pass with today's packages. */
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** The tests that fail, by file and exact title, with the reason. An entry whose test passes is an error too. */
const DIFFERENCES: Readonly<Record<string, readonly string[]>> = {
  // It reads sources.
  'packages/client/test/types.test.ts': [
    'every message that a call answers with can be named by a program that has only this package',
  ],
  // A wiped voter has its place recorded while the size is `auto`.
  'packages/membership/test/failover.test.ts': [
    'is removed after failoverAfter if its machine is back without its data, even if it is one of three',
  ],
  // This fault raises `stalled`, since the disk may be fine.
  'packages/membership/test/faults.test.ts': [
    'a voter with the fault not-acknowledging raises an alarm at once, and is swapped after failoverAfter',
  ],
  // A learner raises the size only when it is ready.
  'packages/membership/test/fix-size.test.ts': [
    'is fixed by the first standby, with a place for a learner that was added to vote',
  ],
  // Lowering the size does not count toward the rate limit.
  'packages/membership/test/voter-removal.test.ts': [
    'of 1, after removals [299] seconds ago, decides whether and when the next follows',
    'of 1, after removals [300] seconds ago, decides whether and when the next follows',
    'of 2, after removals [60,400] seconds ago, decides whether and when the next follows',
    'of 2, after removals [60,240] seconds ago, decides whether and when the next follows',
    'of 2, after removals [180,60,240] seconds ago, decides whether and when the next follows',
    'of 0, after removals [] seconds ago, decides whether and when the next follows',
    'holds back both voters of a joint removal',
    'two go at once only from three to one',
  ],
};

/** The released campaigns of the planner check today's rules, which differ in the size. */
const PLANNER_RULES = 'packages/membership/test/model/rules.ts';

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 900_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  await copyFile(new URL(`../../../${PLANNER_RULES}`, import.meta.url), join(programs.folder, PLANNER_RULES));
  const { passed, failures } = await runTests(programs, programs.tests);
  const expected = Object.entries(DIFFERENCES).flatMap(([file, titles]) => titles.map((title) => `${file}: ${title}`));
  expect(failures.sort()).toEqual(expected.sort());
  expect(passed).toBeGreaterThan(1000);
});
