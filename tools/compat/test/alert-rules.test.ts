import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { lacks } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { deployPath, deployText, ROOT } from '../src/deploy-files.js';

it.skipIf(lacks('promtool'))('the alert rules pass their own tests', () => {
  const run = spawnSync('promtool', ['test', 'rules', deployPath('prometheus/alerts.test.yml')], { encoding: 'utf8' });
  expect(run.status, run.stdout + run.stderr).toBe(0);
});

it('each alert says what to do, fires in a test, and is in the manual', () => {
  const page = readFileSync(join(ROOT, 'docs/monitoring.md'), 'utf8');
  const tests = deployText('prometheus/alerts.test.yml');
  const [, ...rules] = deployText('prometheus/alerts.yml').split('- alert: ');
  expect(rules).not.toEqual([]);
  for (const rule of rules) {
    const [name] = rule.split('\n');
    expect(rule).toMatch(/^ +action: /m);
    expect(tests).toContain(`alertname="${name}"`);
    expect(page).toContain(`\`${name}\``);
  }
});
