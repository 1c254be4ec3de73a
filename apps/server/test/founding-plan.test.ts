import { clusterFromFlags } from '@understudy/data-dir';
import { type ClusterReport, formatId, type MemberRecord } from '@understudy/state-machine';
import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../src/config/command-line.js';
import { type Config, resolveConfig } from '../src/config/config.js';
import type { Answer } from '../src/peers/discovery.js';
import { planFounding } from '../src/start/founding-plan.js';
import type { MemberPlan } from '../src/start/start-plan.js';

const urlOf = (host: string): string => `http://${host}:1`;
const registrationOf = (host: string): string => host.repeat(16);

/** The machines are single letters. */
function configOf(own: string, list: string, expected: number): Config {
  const flags = [
    `--listen-peer-urls=${urlOf(own)}`,
    `--join=${[...list].map(urlOf)}`,
    `--bootstrap-expect=${expected}`,
  ];
  const parsed = parseCommandLine(flags, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

const never = (host: string): Answer => ({ url: urlOf(host), kind: 'none', registration: registrationOf(host) });
const silent = (host: string): Answer => ({ url: urlOf(host), kind: 'silent', cause: 'refused' });
const member = (host: string, report: ClusterReport): Answer => ({ url: urlOf(host), kind: 'member', report });

function reportOf(clusterId: number, records: readonly MemberRecord[], leaderId = ''): ClusterReport {
  const members = records.map((record) => ({ ...record, id: formatId(record.id), isLearner: false }));
  return { clusterId: formatId(clusterId), members, leaderId, appliedIndex: 3 };
}

const plan = (own: string, list: string, expected: number, ...answers: Answer[]) =>
  planFounding(configOf(own, list, expected), registrationOf(own), answers);
const founded = (): MemberPlan => plan('a', 'abc', 3, never('b'), never('c')) as MemberPlan;

describe('a founder', () => {
  it('founds when all have answered that they never had a cluster, each time with other ids', () => {
    const [first, second] = [founded(), founded()];
    expect(first).toMatchObject({ kind: 'bootstrap', bootstrap: { length: 3 } });
    expect(second.clusterId).not.toBe(first.clusterId);
    expect(new Set([...first.bootstrap, ...second.bootstrap].map(({ id }) => id)).size).toBe(6);
  });

  it('leaves the founding to the lowest URL that waits for one, in whatever order its own list is', () => {
    expect(plan('b', 'bca', 3, never('c'), never('a'))).toMatchObject({
      kind: 'wait',
      reason: expect.stringContaining('a:1 founds'),
    });
    const joinsOnly: Answer = { url: urlOf('a'), kind: 'none', registration: '' };
    expect(plan('b', 'bca', 3, never('c'), joinsOnly)).toMatchObject({ kind: 'bootstrap' });
  });

  it('waits for a silent founder, and names it with the cause', () => {
    expect(plan('a', 'abc', 3, never('b'), silent('c'))).toMatchObject({
      kind: 'wait',
      reason: expect.stringMatching(/never had one: http:\/\/c:1 \(refused\)$/),
    });
  });

  it('waits for the other machines of the list too, unless the founders are most of it', () => {
    expect(plan('a', 'abc', 1, never('b'), silent('c')).kind).toBe('wait');
    expect(plan('a', 'abcd', 2, never('b'), never('c'), silent('d')).kind).toBe('wait');
    expect(plan('a', 'abc', 2, never('b'), silent('c')).kind).toBe('bootstrap');
  });

  it('waits for a machine that runs and does not say what it remembers', () => {
    expect(plan('a', 'abc', 2, never('b'), { url: urlOf('c'), kind: 'unsure', cause: 'status 404' }).kind).toBe('wait');
  });

  it('stands by if a standby remembers a cluster, and remembers that too', () => {
    const standby: Answer = { url: urlOf('c'), kind: 'remembers', clusterId: formatId(7), peerUrls: [] };
    expect(plan('a', 'abc', 1, never('b'), standby)).toMatchObject({
      kind: 'standby',
      cluster: { clusterId: formatId(7) },
    });
  });
});

describe('a founder that finds the new cluster', () => {
  const { clusterId, bootstrap } = founded();

  it('writes the same first entries', () => {
    const report = reportOf(clusterId, [...bootstrap].reverse());
    const own = bootstrap.find(({ peerUrls }) => peerUrls.includes(urlOf('b')));
    const joined = plan('b', 'abc', 3, member('a', report), silent('c'));
    expect(joined).toMatchObject({ kind: 'bootstrap', clusterId, memberId: own?.id, bootstrap });
  });

  it('writes none if the members have changed meanwhile', () => {
    const two = bootstrap.filter(({ peerUrls }) => !peerUrls.includes(urlOf('c')));
    expect(plan('b', 'abc', 3, member('a', reportOf(clusterId, two)))).toMatchObject({ kind: 'join', bootstrap: [] });
  });

  it('stands by if it has lost its disk since it answered', () => {
    const answers = [member('a', reportOf(clusterId, bootstrap)), never('c')];
    expect(planFounding(configOf('b', 'abc', 3), registrationOf('f'), answers).kind).toBe('standby');
  });
});

it('a founding by an earlier release is joined if it has a leader, or if all others have answered', () => {
  const { clusterId, members } = clusterFromFlags(configOf('a', 'abc', 3));
  const begun = member('b', reportOf(clusterId, members));
  expect(plan('a', 'abc', 3, begun, silent('c')).kind).toBe('wait');
  expect(plan('a', 'abc', 3, begun, never('c'))).toMatchObject({ kind: 'bootstrap', clusterId, bootstrap: members });
  const led = member('b', reportOf(clusterId, members, formatId(1)));
  expect(plan('a', 'abc', 3, led, silent('c'))).toMatchObject({ kind: 'bootstrap', clusterId });
});
