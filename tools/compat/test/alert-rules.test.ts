import { spawnSync } from 'node:child_process';
import { problemOf } from '@understudy/membership';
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

it('each problem that the rules select is one that a member can report', () => {
  const selectors = deployText('prometheus/alerts.yml').matchAll(/understudy_problems\{[^}]*code=~?"([^"]*)"/g);
  const codes = [...selectors].flatMap(([, alternatives = '']) => alternatives.split('|'));
  expect(codes).toContain('under-size');
  for (const code of codes) expect(() => problemOf(code as Parameters<typeof problemOf>[0], null), code).not.toThrow();
});
