/** A program that follows the user docs of the last release keeps working: their examples compile and run today. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacksReleases } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FRAGMENTS } from './fragments.js';
import { Program } from './program.js';
import { compileExamples, type Project } from './project.js';
import { MODULES, RUNS } from './runs.js';

/** The examples that are broken on purpose, each with the upgrade step of its changeset. A release empties this. */
const UPGRADE_STEPS: Readonly<Record<string, string>> = {
  'examples/web-app/app.js': "add dir: 'temporary' and autoRecover: true to the options of join",
  'packages/raft-node/examples/count.ts': "give the transport a secret, or authentication: 'none'",
  'packages/transport-ws/examples/two-members.ts': "give the transport a secret, or authentication: 'none'",
};

const EXAMPLES = [...Object.keys(RUNS), ...MODULES, ...Object.keys(FRAGMENTS)];

describe.skipIf(lacksReleases())('the examples of the last release', () => {
  let folder: string;
  let project: Project;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'examples-'));
    project = await compileExamples(folder);
  });
  afterAll(() => rm(folder, { recursive: true }));

  async function compileAndRun(example: string): Promise<void> {
    expect(project.errors.filter((error) => error.startsWith(example))).toEqual([]);
    await RUNS[example]?.(new Program(project.programOf(example), await mkdtemp(join(folder, 'run-'))));
  }

  it('are each listed as a program, a module or a fragment', () => {
    expect(project.examples.toSorted()).toEqual(EXAMPLES.toSorted());
  });

  it('cause no error in other files', () => {
    expect(project.errors.filter((error) => !EXAMPLES.some((example) => error.startsWith(example)))).toEqual([]);
  });

  it.for(EXAMPLES.filter((example) => !(example in UPGRADE_STEPS)))('%s works', compileAndRun);

  it.for(Object.entries(UPGRADE_STEPS))('%s needs the upgrade step: %s', async ([example]) => {
    await expect(compileAndRun(example), 'the entry in UPGRADE_STEPS is stale').rejects.toThrow();
  });
});
