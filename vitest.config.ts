// Every package's tests in one run, as one project for each kind of test. A project for each package would transform and
// load shared modules many times. The simulator has its own, since it replaces a module for all files of a process.
import { defineConfig, mergeConfig } from 'vitest/config';
import { SlowFilesFirst } from './tools/npm-scripts/src/slow-files-first.js';
import { configOf, DEFAULT_WORKERS } from './vitest.shared.js';

const TESTS = '{packages,apps,tools}/*/test';

export default defineConfig({
  test: {
    projects: [
      mergeConfig(configOf(TESTS), { test: { name: 'unit', exclude: [`${TESTS}/e2e/**`, 'tools/simulator/**'] } }),
      mergeConfig(configOf('tools/simulator/test'), { test: { name: 'simulator' } }),
      mergeConfig(configOf(`${TESTS}/e2e`), { test: { name: 'e2e' } }),
    ],
    maxWorkers: DEFAULT_WORKERS,
    sequence: { sequencer: SlowFilesFirst },
    passWithNoTests: true,
  },
});
