// Every package's tests in one run; the tiers of `npm test` and `npm run test:full` use it. The packages are one project,
// since each project transforms and loads what it shares with others once more. The simulator replaces a module for all.
import { defineConfig, mergeConfig } from 'vitest/config';
import { configOf } from './vitest.shared.js';

const packages = mergeConfig(configOf('{packages,apps,tools}/*/'), {
  test: { name: 'packages', exclude: ['tools/simulator/**'] },
});
const simulator = mergeConfig(configOf('tools/simulator/'), { test: { name: 'simulator' } });

export default defineConfig({
  test: {
    projects: [packages, simulator],
    maxWorkers: packages['test'].maxWorkers,
    passWithNoTests: true,
  },
});
