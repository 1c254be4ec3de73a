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

/** For each alert, the problem that tells a user without Prometheus the same, or why none is needed. */
const IN_THE_STATUS: Record<string, Parameters<typeof problemOf>[0] | { readonly none: string }> = {
  NoLeader: { none: 'the outage has begun, and the headline says so' },
  AllTargetsGone: { none: 'it is about Prometheus itself' },
  TwoClusters: 'other-cluster',
  TwoLeaders: 'second-leader',
  NoFailureTolerance: 'unreachable',
  MachineDown: 'unreachable',
  MemberCutOff: 'unreachable',
  FrequentElections: { none: 'it predicts no outage; the events have each election' },
  StandbyLost: 'standbys-unreachable',
  NoStandbyLeft: { none: 'the failure tolerance is unchanged; no-replacement follows when a voter fails' },
  CutoverInterrupted: 'cutover-interrupted',
  FailoverAtRisk: 'unfit',
  StandbyNotRegistered: 'standbys-unreachable',
  LadderAlarm: 'no-replacement',
  AutomationPaused: 'paused',
  DiskNotWritable: 'cannot-write',
  SlowLogDisk: 'disk-slow',
  SlowStateDisk: 'disk-stalled',
  QuotaNearlyFull: 'quota-nearly-full',
  WritesRefused: 'NOSPACE',
  KeysDiffer: 'CORRUPT',
  StateMemoryNearlyFull: 'memory-nearly-full',
  HeapNearlyFull: 'heap-nearly-full',
  EventLoopLate: { none: 'it predicts no outage; the timings have the lag' },
  FewDescriptorsLeft: 'few-descriptors',
  CorruptionFound: 'repairing',
  CorruptionNotRepaired: 'repair-blocked',
  MembersDiffer: 'members-differ',
  BackupOld: 'backup-late',
  BackupFailing: 'backup-failing',
  BackupStopped: 'backup-unconfigured',
  CertificateExpiresSoon: 'certificate-expiring',
  CertificateExpires: 'certificate-expiring',
};

it('each alert that predicts an outage has a problem in the status', () => {
  const alerts = [...deployText('prometheus/alerts.yml').matchAll(/- alert: Understudy(\w+)/g)].map(([, name]) => name);
  expect(Object.keys(IN_THE_STATUS).sort()).toEqual(alerts.sort());
  for (const code of Object.values(IN_THE_STATUS))
    if (typeof code === 'string') expect(() => problemOf(code, null), code).not.toThrow();
});
