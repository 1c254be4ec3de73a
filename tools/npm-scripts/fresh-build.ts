// The global setup of vitest. End-to-end tests start the built commands, so a run that has such a test builds first.
import type { TestProject } from 'vitest/node';
import { buildWhenNeeded, EVERYTHING } from './src/turbo-build.mjs';

const STARTS_THE_BUILD = /\/test\/(e2e|soak)\//;

export async function setup(project: TestProject): Promise<void> {
  // Whoever names the executable has built it, as `npm test` has.
  if (process.env['TESTED_SERVER'] !== undefined) return;
  project.onTestsRerun((specifications) => buildFor(specifications.map(({ moduleId }) => moduleId)));
  await buildFor(project.vitest.state.getPaths());
}

async function buildFor(testFiles: readonly string[]): Promise<void> {
  if (testFiles.some((path) => STARTS_THE_BUILD.test(path))) await buildWhenNeeded(EVERYTHING);
}
