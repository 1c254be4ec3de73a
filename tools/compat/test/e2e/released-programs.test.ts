/** The examples of each release, and those of its tests that use only exports, compile with today's packages. */
import { lacksReleases, RELEASES, TestCluster } from '@understudy/testbed';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  compile,
  type ReleasedPrograms,
  runClientExample,
  runTests,
  setUpPrograms,
} from '../../src/released-programs.js';

/** A `switch` without a default over the types of fields, of which version 2 has one more than version 1. */
const KNOWN_ERROR = /protocol\/test\/arbitrary-messages\.ts.*TS2366/;
/** They compare texts that version 2 has reworded, and tables that it has extended. */
const REWORDED = /^packages\/membership.*prints what it says$|: the README (lists|tells) every /;

/** It looks for each of today's options in the manual of its own release. */
const NEWER_OPTION = /^packages\/raft-core\/.* lists every option and its default$/;

describe.skipIf(lacksReleases()).each(RELEASES)('programs of $commit', (release) => {
  let programs: ReleasedPrograms;

  beforeAll(async () => {
    programs = await setUpPrograms(release);
  });

  it('compile', async () => {
    expect(programs.examples.length).toBeGreaterThanOrEqual(10);
    expect(programs.tests.length).toBeGreaterThan(80);
    expect((await compile(programs)).filter((line) => !KNOWN_ERROR.test(line))).toEqual([]);
  });

  it('in the READMEs of its packages run', async () => {
    const { passed, failures } = await runTests(
      programs,
      programs.tests.filter((path) => /^packages\/(?!client).*readme/.test(path)),
    );
    const isKnown = (line: string): boolean =>
      (release.version === 1 && REWORDED.test(line)) || NEWER_OPTION.test(line);
    expect(failures.filter((line) => !isKnown(line))).toEqual([]);
    expect(passed).toBeGreaterThanOrEqual(9);
  });

  it('in the README of its client runs on a server of today', async () => {
    const cluster = await TestCluster.start({ voters: 1 });
    const output = await runClientExample(programs, cluster.endpoints.join()).finally(() => cluster.stop());
    expect(output).toBe('dark 2\nput config/theme light\nelected\n');
  });
});
