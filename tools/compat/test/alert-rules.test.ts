import { spawnSync } from 'node:child_process';
import { lacks } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { deployPath, deployText } from '../src/deploy-files.js';

it.skipIf(lacks('promtool'))('the alert rules pass their own tests', () => {
  const run = spawnSync('promtool', ['test', 'rules', deployPath('prometheus/alerts.test.yml')], { encoding: 'utf8' });
  expect(run.status, run.stdout + run.stderr).toBe(0);
});

it('each alert says what to do, and fires in a test', () => {
  const tests = deployText('prometheus/alerts.test.yml');
  const [, ...rules] = deployText('prometheus/alerts.yml').split('- alert: ');
  expect(rules).not.toEqual([]);
  for (const rule of rules) {
    const [name] = rule.split('\n');
    expect(rule).toMatch(/^ +action: /m);
    expect(tests).toContain(`alertname="${name}"`);
  }
});
