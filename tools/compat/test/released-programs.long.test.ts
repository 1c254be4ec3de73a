/** The examples of each release, and those of its tests that use only exports, compile and run with today's packages. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lacksReleases, RELEASES } from '@understudy/testbed';
import { beforeAll, describe, expect, it } from 'vitest';
import { type ReleasedPrograms, setUpPrograms } from '../src/released-programs.js';
import { COMPILER_DIFFERENCES, TEST_DIFFERENCES } from './released-differences.js';

const BIN = fileURLToPath(new URL('../../../node_modules/.bin/', import.meta.url));
const TIMEOUT_MS = 600_000;

interface Report {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

describe.skipIf(lacksReleases()).each(RELEASES)('programs of version $version', { timeout: TIMEOUT_MS }, (release) => {
  let programs: ReleasedPrograms;
  const run = (tool: string, ...args: string[]): string =>
    spawnSync(join(BIN, tool), args, { cwd: programs.folder, encoding: 'utf8', timeout: TIMEOUT_MS }).stdout;

  beforeAll(async () => {
    programs = await setUpPrograms(release);
  });

  it('compile', () => {
    expect(programs.examples.length).toBeGreaterThanOrEqual(10);
    const errors = run('tsc', '--pretty', 'false')
      .split('\n')
      .filter((line) => line.includes('error TS'));
    expect(errors.filter((line) => !COMPILER_DIFFERENCES.some((known) => known.test(line)))).toEqual([]);
  });

  it('run', () => {
    run('vitest', 'run', '--config=vitest.config.mjs', '--reporter=json', '--outputFile=report.json');
    const report = JSON.parse(readFileSync(join(programs.folder, 'report.json'), 'utf8')) as Report;
    const failed = report.testResults.flatMap(({ name, message, assertionResults }) => [
      ...(message === '' ? [] : [`${name}: ${message}`]),
      ...assertionResults.filter(({ status }) => status === 'failed').map(({ title }) => `${name}: ${title}`),
    ]);
    expect(failed.filter((line) => !TEST_DIFFERENCES.some((known) => known.test(line)))).toEqual([]);
    expect(report.numPassedTests).toBeGreaterThan(500);
  });
});
