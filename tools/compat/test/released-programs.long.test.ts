/** Those tests of the last release that use only exports pass with today's packages. */
import { lacksReleases, RELEASES, type Release } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { runTests, setUpPrograms } from '../src/released-programs.js';

/** What may differ, each with its reason. */
const DIFFERENCES: readonly RegExp[] = [
  // They read or start sources.
  /^(packages\/client\/test\/types|apps\/server\/test\/young-generation)\.test/,
  // The same exit codes, without the texts of Go's library.
  /^apps\/ctl\/test\/commands\.test.* ends with \d+ and one line$/,
  // It takes every word below "Commands:" in the help for a command; the global options are there now.
  /^apps\/ctl\/test\/commands\.test\.ts: is there for the tool and for every command$/,
  // It makes its damaged files with `writeSnapshot`, which refuses to finish them.
  /mvcc\/test\/snapshot\.test\.ts: .*header does not match its records/,
  // `migrate` was refused, and is a command now.
  /^apps\/ctl\/test\/commands\.test.* is refused with the reason: \["migrate","now"\]$/,
  // `member add` prints one more variable.
  /^apps\/ctl\/test\/readme\.test/,
  // These are durations now, as they are for flags.
  /policy-settings\.test\.ts: "1(s1m|\.5m|\.2345s)" is none$/,
  // It lists all services, of which there are more.
  /^packages\/protocol\/test\/generated\.test.*(table|method|service)/,
  // It counts the steps of a change, which are fewer.
  /long-change\.test\.ts: a transaction of many short deletions$/,
];

it.skipIf(lacksReleases())('the tests of the last release pass', { timeout: 900_000 }, async () => {
  const programs = await setUpPrograms(RELEASES.at(-1) as Release);
  const { passed, failures } = await runTests(programs, programs.tests);
  expect(failures.filter((line) => !DIFFERENCES.some((known) => known.test(line)))).toEqual([]);
  expect(passed).toBeGreaterThan(1000);
});
