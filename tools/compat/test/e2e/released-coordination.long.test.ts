/** The released tests of locks, elections and recovery pass with today's packages and today's servers. */
import { lacksReleases, RELEASES } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../../src/released-programs.js';

const WITH_PROCESSES =
  'client/test/e2e/maintenance|embedded/test/e2e/(alone|copies|tokens|second-cluster|generations.long)';

/** By release: its files, and the tests that fail, which the upgrade notes explain. `released-programs` runs the last one's unit tests. */
const SUITES: Readonly<Record<string, { files: string; differences: readonly string[] }>> = {
  c6022d32: {
    files: `${WITH_PROCESSES}|client/test/lock`,
    differences: [
      // It expects the older cluster to yield.
      'packages/embedded/test/e2e/generations.long.test.ts: after two clusters have met, leaders and locks have higher tokens than either gave out',
    ],
  },
  '8026985c': {
    files: WITH_PROCESSES,
    differences: [
      'packages/embedded/test/e2e/second-cluster.test.ts: a second cluster refuses writes until recover() is called, while the first one serves',
    ],
  },
  '8ff52d69': { files: WITH_PROCESSES, differences: [] },
  de063485: { files: WITH_PROCESSES, differences: [] },
};

it.skipIf(lacksReleases()).for(RELEASES.filter(({ commit }) => commit in SUITES))(
  'those of $commit pass',
  { timeout: 1_800_000 },
  async (release) => {
    const { files, differences } = SUITES[release.commit]!;
    const programs = await setUpPrograms(release, new RegExp(`/(${files}).test.ts$`));
    const { passed, failures } = await runTests(programs, programs.tests);
    expect(failures.sort()).toEqual(differences);
    expect(passed).toBeGreaterThan(40);
  },
);
