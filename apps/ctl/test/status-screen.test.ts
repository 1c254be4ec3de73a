import type { Client, ClusterPicture } from '@understudy/client';
import { problemOf } from '@understudy/membership';
import {
  BackupStatus,
  ClusterEvent,
  ClusterSecurity,
  ClusterState,
  ClusterStatusResponse,
  Deletion,
  LadderMember,
  MemberPerformance,
  MemberReport,
  PlanHold,
  StandbyEntry,
} from '@understudy/protocol';
import { expect, it } from 'vitest';
import { leaderState } from '../src/leader-state.js';
import { ledReport } from '../src/output/status/led.js';
import { type Layout, screen } from '../src/output/status/screen.js';
import { terminalScreen } from '../src/output/status/terminal.js';

const PIPE: Layout = (sections) => screen(sections, 100);

function member(id: number, fields: Partial<LadderMember> = {}): LadderMember {
  const urls = { peerUrls: [`http://10.0.0.${id}:2380`], clientUrls: [`http://10.0.0.${id}:2379`] };
  return LadderMember.create({ id, name: `n${id}`, role: 'voter', started: true, answers: true, ...urls, ...fields });
}

function screenOf(fields: Partial<ClusterStatusResponse>, more: Partial<ClusterState> = {}): string {
  const status = ClusterStatusResponse.create({ voters: 3, answeringVoters: 2, quorum: 2, ...fields });
  return ledReport(
    { answer: status, state: ClusterState.create({ confirmed: true, status, ...more }) },
    PIPE,
    0,
  ).lines.join('\n');
}

it.each([
  [['0.2.0', '0.2.0', '0.2.0'], 'All machines run Understudy 0.2.0.'],
  [['0.10.0', '0.9.0', '0.10.0'], 'Releases: 0.9.0 on n2; 0.10.0 on n1, s1.'],
  [['0.2.0', undefined, '0.2.0'], 'Releases: 0.2.0 on n1, s1; unknown on n2.'],
  [['0.2.0', '0.2.0', undefined], 'Releases: 0.2.0 on n1, n2; unknown on s1.'],
  [[undefined, undefined, undefined], undefined],
])('names the releases %j below the verdict', ([first, second, release], line) => {
  const members = [member(1, { release: first }), member(2, { release: second }), member(3, { started: false })];
  const standbys = [StandbyEntry.create({ name: 's1', connected: release !== undefined, release })];
  expect(screenOf({ members }, { standbys }).match(/(All machines run|Releases:).*/)?.[0]).toBe(line);
});

it('shows the largest prefixes, and of many deletions only the last', () => {
  const items = [
    { prefix: Buffer.from(''), keys: 12, bytes: 4096, historyBytes: 2048 },
    { prefix: Buffer.from('a\nb/'), keys: 2, bytes: 2048, historyBytes: 1536 },
  ];
  const status = ClusterStatusResponse.create({ largestPrefixes: { items, timeMs: 0 } });
  const state = ClusterState.create({ confirmed: true, status });
  const deletions = [1, 2, 3, 4, 5].map((n) => ({
    kind: 'deletion',
    text: `deleted ${n}`,
    deletion: Deletion.create(),
  }));
  const events = [{ text: 'n1 leads', outcome: 'done' }, ...deletions].map((event) => ClusterEvent.create(event));
  const picture = { state, events, series: [], endpoint: '', lost: undefined };
  const { lines, answer } = ledReport({ answer: ClusterStatusResponse.create(), state, picture }, PIPE, 0);
  expect(lines.join('\n')).toMatch(/LARGEST PREFIXES\n.*HISTORY\n +all keys +12 .*50%\n +"a\\nb\/" +2 .*75%\n/);
  expect(lines.join('\n')).toMatch(/RECENT\n.*n1 leads\n.*a client deleted 5$/);
  expect(answer.largestPrefixes?.items).toEqual(items);
});

it('says for whose copy a learner waits', () => {
  const members = [member(1, { isLeader: true }), member(5, { role: 'learner', replication: 'probe', waitsFor: 'n4' })];
  expect(screenOf({ members })).toMatch(/n5 +learner +copies after n4/);
});

it('says of each machine how it is, and each cause once', () => {
  const silence = 'n2 (0000000000000002) has been unreachable for 9s';
  const screen = screenOf(
    {
      members: [
        member(4, { role: 'learner', replication: 'snapshot', snapshotSent: 5e6, snapshotSize: 2e7, lag: 900 }),
        member(1, { isLeader: true }),
        member(2, { answers: false, silentMs: 9000, lag: 900 }),
        member(3, { answers: false, fault: 'disk-stalled' }),
      ],
      holds: [
        PlanHold.create({ memberId: 2, text: `${silence}; after 30m, it is removed`, waitMs: 1_791_000 }),
        PlanHold.create({ memberId: 2, text: `${silence}; n4 is to take its place` }),
      ],
      explain: ['the quorum', 'a sentence that is not shown'],
    },
    { problems: { items: [problemOf('NOSPACE', member(1)), problemOf('disk-stalled', member(3))] } },
  );
  expect(screen).toContain('CLUSTER\n  Unavailable. The database is full (NOSPACE): writes are refused.');
  expect(screen).toMatch(
    /n2 +voter +unreachable for 9s +- .*\n +n3 +voter +disk stalled.*\n +n4 +learner +snapshot 25% +900/,
  );
  expect(screen).toMatch(/PROBLEMS\n +NOSPACE: n1 .*ctl compact.*\n.*\n +n3 cannot write.*replace its disk\.\n\n/);
  expect(screen).toContain(
    'NEXT\n  n2 has been unreachable for 9s; n4 is to take its place\n  n2 has been unreachable for 9s; after 30m, it is removed (in 29m)',
  );
});

it('refuses the answer of 0.1.0, which would look healthy', async () => {
  const answer = ClusterStatusResponse.create({ voters: 1, answeringVoters: 1, quorum: 1, explain: ['a fault'] });
  await expect(leaderState({} as Client, answer, undefined)).rejects.toThrow('runs Understudy 0.1.0');
});

it.each([
  ['Degraded. Backups are failing', 'access denied'],
  ['Unknown. This status is incomplete', ''],
])('says "%s" if the observation is late', async (headline, error) => {
  const security = ClusterSecurity.create();
  const answer = ClusterStatusResponse.create({ voters: 1, answeringVoters: 1, quorum: 1, security });
  const client = { call: async () => ({ status: BackupStatus.create({ enabled: true, error }) }) } as unknown as Client;
  const state = await leaderState(client, answer, undefined);
  expect(ledReport({ answer, state }, PIPE, 0).lines[1]).toContain(headline);
});

it.each([20, 36, 63])('keeps a name of %i characters whole, and its id too', (length) => {
  const name = 'x'.repeat(length);
  const screen = screenOf({ members: [member(1, { name, zone: 'eu-central-1a', answers: false })] });
  expect(screen).toMatch(new RegExp(`\\n  ${name}\\s+voter .* 0000000000000001\\n`));
});

it('stays one screen of text with long or hostile names and a thousand standbys', () => {
  const long = {
    name: 'x'.repeat(60),
    zone: '\x1b]0;title\x07',
    clientUrls: [`https://${'a.'.repeat(30)}example:2379`],
  };
  const standbys = Array.from({ length: 1000 }, (_, at) => StandbyEntry.create({ name: `s${at}`, connected: true }));
  const lines = screenOf({ members: [member(1, long)], standbys: 1000 }, { standbys }).split('\n');
  expect(lines.length).toBeLessThan(25);
  expect(lines.filter((line) => line.length > 100 || /\p{Cc}/u.test(line))).toEqual([]);
  expect(lines.join('\n')).toContain('994 more');
});

it('announces no failover for a voter whose place no standby can take', () => {
  const holds = [
    PlanHold.create({ memberId: 2, reason: 'suspect', text: 'n2 may be replaced' }),
    PlanHold.create({ memberId: 2, reason: 'no-standby', text: 'there is no standby for n2' }),
    PlanHold.create({ memberId: 3, reason: 'suspect', text: 'n3 may be replaced' }),
  ];
  expect(screenOf({ members: [member(1, { isLeader: true })], holds })).toMatch(
    /NEXT\n +there is no standby for n2\n +n3 may be replaced$/,
  );
});

it('shows fresh timings and the three heaviest clients, within its width', () => {
  const client = (load: number, user = 'app') => ({
    address: `10.1.0.${load}:5000`,
    user,
    spanMs: 5000,
    calls: 100,
    bytes: 10_240,
    busyUs: load * 5e6,
  });
  const status = ClusterStatusResponse.create({ members: [member(1), member(2), member(3)] });
  const reports = [
    { id: 1, performance: { syncUs: 400_000, roundTripUs: 1, clients: { items: [client(3), client(1)] } } },
    { id: 2, performance: { loopLagUs: 1500, clients: { items: [client(4), client(2, '\x1b[2J'.repeat(25))] } } },
    { id: 3, ageMs: 9000, performance: { syncUs: 1, clients: { items: [client(9)] } } },
  ].map((report) => MemberReport.create({ ...report, performance: MemberPerformance.create(report.performance) }));
  const state = ClusterState.create({ confirmed: true, status, reports });
  const picture = { state, events: [], series: [] } as unknown as ClusterPicture;
  const { lines, answer, tables } = ledReport({ answer: status, state, picture }, PIPE, 0);
  const screen = lines.join('\n');
  expect(screen).toMatch(/n1 +400ms +0.0ms +unknown\n +n2 +unknown +unknown +1.5ms\n +n3( +unknown){3}\n/);
  expect(screen).toMatch(/10.1.0.4:5000 +app +n2 +20\/s +2 KiB\/s +4.0/);
  expect(screen.match(/10\.1\.0\.\d/g)).toEqual(['10.1.0.4', '10.1.0.3', '10.1.0.2']);
  expect(lines.filter((line) => line.length > 100 || /\p{Cc}/u.test(line))).toEqual([]);
  expect(answer.members.map(({ performance }) => performance?.syncUs)).toEqual([400_000, 0, undefined]);
  expect(tables).toHaveLength(3);
});

function onTerminal(members: LadderMember[], more: Partial<ClusterState> = {}): string[] {
  const status = ClusterStatusResponse.create({
    voters: 5,
    answeringVoters: 5,
    quorum: 3,
    failureTolerance: 2,
    members,
  });
  const reports = members.map(({ id }) => MemberReport.create({ id }));
  const state = ClusterState.create({ confirmed: true, status, reports, ...more });
  const events = [1, 2, 3, 4, 5].map((at) => ClusterEvent.create({ text: `event ${at}`, outcome: 'done' }));
  const picture = { state, events, series: [] } as unknown as ClusterPicture;
  return [...ledReport({ answer: status, state, picture }, (all) => terminalScreen(all, 80, state), 0).lines];
}

const FIVE = [1, 2, 3, 4, 5].map((id) => member(id));

it('fits a healthy cluster of five into a small terminal, with long names, zones and backups too', () => {
  const pods = FIVE.map(({ id }) => {
    const name = `store-understudy-${id}`;
    return member(id, { name, zone: 'eu-central-1a', clientUrls: [`https://${name}.store.default.svc:2379`] });
  });
  const backup = BackupStatus.create({ enabled: true, url: 's3://backups/production/store', lastGoodMs: 1 });
  for (const lines of [onTerminal(FIVE), onTerminal(pods, { backup })]) {
    expect(lines.length).toBeLessThanOrEqual(22);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  }
  expect(onTerminal(FIVE).join('\n')).toMatch(/ENDPOINT +ID\n.*event 5\n\n.*status --all/s);
});

it.each([
  ['disk-slow', ['TIMINGS']],
  ['disk-full', ['RESOURCES']],
  ['unreachable', []],
] as const)('on a terminal, %s is explained by %j, and the headline stays in view', (code, headings) => {
  const lines = onTerminal(FIVE, { problems: { items: [problemOf(code, member(2))] } });
  expect(lines.filter((line) => ['TIMINGS', 'RESOURCES'].includes(line))).toEqual(headings);
  expect(lines.slice(-22).join('\n')).toContain('Degraded.');
});
