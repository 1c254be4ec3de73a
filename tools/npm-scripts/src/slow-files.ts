// The files of tests that `npm test` leaves out for their duration alone. They belong to the long tier, and unlike most
// `*.long.test.ts` they run in CI, and under a plain `vitest`.

export const SLOW_FILES: readonly string[] = [
  'apps/server/test/damage/lone-campaign.test.ts',
  'apps/server/test/e2e/copied-directory.test.ts',
  'apps/server/test/e2e/corruption.test.ts',
  'apps/server/test/e2e/ladder.test.ts',
  'apps/server/test/e2e/learner-figures.test.ts',
  'apps/server/test/e2e/learner-source.test.ts',
  'apps/server/test/e2e/many-machines.test.ts',
  'apps/server/test/e2e/returning-voter.test.ts',
  'apps/server/test/learner-forwarding.test.ts',
  'packages/membership/test/random-life.test.ts',
  'tools/compat/test/e2e/released-programs.test.ts',
  'tools/conformance/test/e2e/etcdctl.test.ts',
  'tools/conformance/test/e2e/fuzz.test.ts',
  'tools/local-cluster/test/e2e/tour.test.ts',
  'tools/simulator/test/figures.test.ts',
  'tools/simulator/test/lives.test.ts',
  'tools/simulator/test/scale-down.test.ts',
  'tools/simulator/test/standbys.test.ts',
];
