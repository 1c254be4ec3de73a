/** Those tests of the last release that use only exports pass with today's packages. */
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** The tests that fail, by file and exact title, with the reason. An entry whose test passes is an error too. */
const DIFFERENCES: Readonly<Record<string, readonly string[]>> = {
  // A restore never guesses which of two concurrent timelines was a drill.
  'packages/backup/test/branches.test.ts': [
    'a drill never locks out production, and a restore asks until production has outlived it',
  ],
  // It reads sources.
  'packages/client/test/types.test.ts': [
    'every message that a call answers with can be named by a program that has only this package',
  ],
  // A machine with lower limits than the voters ranks last, and is unfit only if the state would nearly fill it.
  'packages/membership/test/fitness.test.ts': [
    'whose heap is too small for the quota',
    'whose disk is too small for the quota',
    'with a lower quota',
    'with smaller requests',
    'with rare heartbeats',
    'is a problem with cause and remedy before any failure, for a few by name',
    'a learner gets the vote only if it is fit, and else a standby comes',
    'a voter whose own quota is nearly full gives its vote to a fit standby',
    'waits at an unfit standby',
  ],
  // The removal of a dead learner does not count toward the rate limit.
  'packages/membership/test/learner-removal.test.ts': [
    'if the automation added it, and it never started',
    'if the automation added it, and it is stuck',
  ],
};

/** The released campaigns of the planner check today's rules, two of which differ in the removal of dead learners. */
const PLANNER_RULES = 'packages/membership/test/model/rules.ts';

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 900_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  await copyFile(new URL(`../../../${PLANNER_RULES}`, import.meta.url), join(programs.folder, PLANNER_RULES));
  const { passed, failures } = await runTests(programs, programs.tests);
  const expected = Object.entries(DIFFERENCES).flatMap(([file, titles]) => titles.map((title) => `${file}: ${title}`));
  expect(failures.sort()).toEqual(expected.sort());
  expect(passed).toBeGreaterThan(1000);
});
