/** Those tests of the last release that use only exports pass with today's packages. */
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** The tests that fail, by file and exact title, with the reason. An entry whose test passes is an error too. */
const DIFFERENCES: Readonly<Record<string, readonly string[]>> = {
  // The ids of etcd use 64 bits.
  'packages/client/test/cluster-change.test.ts': ['refuses the id "ffffffffffffffff"'],
  'packages/protocol/test/wire-limits.test.ts': [
    '80 80 80 80 80 80 80 10',
    'ff ff ff ff ff ff ff ff 7f',
    '80 80 80 80 80 80 80 80 80 01',
    'ff ff ff ff ff ff ff ff ff 01',
  ].map((bytes) => `unsigned 08 ${bytes} is ${Number.MAX_SAFE_INTEGER}`),
  // Callers that share a lease share one key, and take turns in the process.
  'packages/client/test/lock.test.ts': [
    'take turns with rising tokens, across namespaces and clients: lock',
    'take turns with rising tokens, across namespaces and clients: campaign',
    'wait behind the key that an etcd client has under that lease, and leave it alone',
    'do not mistake the current holder for their own unanswered tryLock',
    'close gives up leaderships, locks and waits; finish: false',
    'close gives up leaderships, locks and waits; finish: true',
  ],
  // It reads sources.
  'packages/client/test/types.test.ts': ['the package exports the type of every response'],
  // Learners that are in sync do not block a removal.
  'packages/membership/test/command-refusals.test.ts': [
    'a voter beside two that are joining is refused with the reason',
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
    'is set to a number when the first standby registers, counting a learner that was added to vote',
  ],
  // Lowering the size does not count toward the rate limit.
  'packages/membership/test/voter-removal.test.ts': [
    'of 1, with removals [299] seconds ago, decides if and when another is allowed',
    'of 1, with removals [300] seconds ago, decides if and when another is allowed',
    'of 2, with removals [60,400] seconds ago, decides if and when another is allowed',
    'of 2, with removals [60,240] seconds ago, decides if and when another is allowed',
    'of 2, with removals [180,60,240] seconds ago, decides if and when another is allowed',
    'of 0, with removals [] seconds ago, decides if and when another is allowed',
    'holds back both voters of a joint removal',
    'two are removed at once only from three to one',
  ],
};

/** The released campaigns of the planner check today's rules, which differ in the size. */
const PLANNER_RULES = 'packages/membership/test/model/rules.ts';

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 1_800_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  await copyFile(new URL(`../../../${PLANNER_RULES}`, import.meta.url), join(programs.folder, PLANNER_RULES));
  const { passed, failures } = await runTests(programs, programs.tests);
  const expected = Object.entries(DIFFERENCES).flatMap(([file, titles]) => titles.map((title) => `${file}: ${title}`));
  expect(failures.sort()).toEqual(expected.sort());
  expect(passed).toBeGreaterThan(1000);
});
