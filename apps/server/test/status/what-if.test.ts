import { formatId, MemberTable, newMemberRecord, StandbyTable } from '@understudy/cluster/internal/tables';
import {
  type ClusterView,
  MEMBER_DEFAULTS,
  type MemberView,
  type Policy,
  resolvePolicy,
  type StandbyView,
  trackMember,
} from '@understudy/membership';
import { WhatIfCommand } from '@understudy/protocol';
import { LadderTable } from '@understudy/state-machine';
import { describe, expect, it } from 'vitest';
import { carryOut } from '../../src/status/what-if/carry-out.js';
import { tryCommand } from '../../src/status/what-if/commands.js';
import { machineNamed, machinesIn } from '../../src/status/what-if/machines.js';
import { type Model, modelOf } from '../../src/status/what-if/model.js';
import { summaryOf } from '../../src/status/what-if/summary.js';
import { Timeline } from '../../src/status/what-if/timeline.js';
import { copyMs } from '../../src/status/what-if/what-if.js';

const NOW_MS = 10_000_000;
const PROTOCOL = { min: 1, max: 1 };
const { policy: POLICY } = resolvePolicy({ activeSize: 3 }) as { policy: Policy };

function member(id: number, rest: Partial<MemberView> = {}): MemberView {
  const seen = { answers: true, replication: 'replicate', match: 100 } as const;
  const track = {
    ...trackMember(undefined, seen, { ...POLICY, lastIndex: 100 }, 0),
    lastRoundMs: 1,
    progressAtMs: NOW_MS,
  };
  const urls = { peerUrls: [`http://10.0.0.${id}:2380`] };
  return {
    ...MEMBER_DEFAULTS,
    ...seen,
    ...urls,
    id,
    name: `n${id}`,
    role: 'voter',
    started: true,
    protocol: PROTOCOL,
    track,
    ...rest,
  };
}

function standby(id: number, rest: Partial<StandbyView> = {}): StandbyView {
  return {
    ...{ registrationId: 1000 + id, name: `s${id}`, peerUrls: [`http://s${id}:2380`], clientUrls: [], zone: '' },
    ...{ standbyOnly: false, drained: false, connected: true, lastSeenMs: NOW_MS, protocol: PROTOCOL },
    ...{ failedActivations: 0, reservation: null, ...rest },
  };
}

function tablesOf({ members, standbys }: ClusterView): Pick<Model, 'tables' | 'confState'> {
  const tables = { members: new MemberTable(), ladder: new LadderTable(), standbys: new StandbyTable() };
  for (const { id, peerUrls, zone, promotion, draining } of members) {
    tables.members.put(newMemberRecord({ id, peerUrls, zone, promotion }));
    tables.ladder.setDrain({ id, draining }, tables.members);
  }
  const reports = standbys.map(({ untrusted: _, ...one }) => ({
    ...one,
    protocol: PROTOCOL,
    registration: formatId(one.registrationId),
  }));
  tables.standbys.register({ standbys: reports }, tables.members);
  const ids = (role: string): number[] => members.filter((one) => one.role === role).map(({ id }) => id);
  const simple = { votersOutgoing: [], learnersNext: [], autoLeave: false };
  return { tables, confState: { voters: ids('voter'), learners: ids('learner'), ...simple } };
}

/** Three voters, of which n101 leads. */
function model(rest: Partial<ClusterView> = {}, policy: Partial<Policy> = {}): Model {
  const view: ClusterView = {
    ...{
      term: 2,
      configIndex: 1,
      leaderId: 101,
      leadershipConfirmed: true,
      committedInTerm: true,
      configInFlight: false,
    },
    ...{ lastIndex: 100, electionTimeoutMs: 1000, protocol: 1, outgoingVoters: [], removals: [], alarms: [] },
    ...{ members: [101, 102, 103].map((id) => member(id)), standbys: [standby(1)], ...rest },
  };
  return modelOf(view, {
    ...tablesOf(view),
    policy: { ...POLICY, ...policy },
    nowMs: NOW_MS,
    copyMs: 4000,
    removedStandBy: true,
  });
}

function played(start: Model, fail: readonly string[], command?: Partial<WhatIfCommand>): Timeline {
  const failing = fail.map((word) => machineNamed(start, word));
  const timeline = new Timeline(start, failing, failing);
  if (failing.length > 0) timeline.fail(failing);
  if (command !== undefined) {
    const tried = tryCommand(timeline.model, WhatIfCommand.create(command), { strict: true });
    if (!tried.ok) throw new Error(`refused: ${tried.text}`);
    timeline.note('command', tried.text, tried.model);
  }
  expect(timeline.play()).toBe(true);
  return timeline;
}

const brief = ({ steps }: Timeline): string[] =>
  steps.map(({ afterMs, type, failureTolerance }) => `${afterMs / 1000} ${type} ${failureTolerance}`);

describe('if machines fail', () => {
  it.each([
    [3, 5100, /such as n103; that waits for n102, which is slow$/],
    [5, 1500, /such as n103$/],
  ])('an election among %i voters waits for a slow one only if it needs its vote', (length, afterMs, text) => {
    const members = Array.from({ length }, (_, at) => member(101 + at, { slowByMs: at === 1 ? 1200 : 0 }));
    const { steps } = played(model({ members }, { activeSize: length }), ['n101']);
    expect(steps[2]).toMatchObject({ type: 'election', afterMs, text: expect.stringMatching(text) });
  });

  it('the times after a copy without an estimate are unknown', () => {
    const learner = member(104, {
      role: 'learner',
      origin: 'automation',
      promotion: 'auto',
      replication: 'snapshot',
      match: 0,
    });
    const { steps } = played(model({ members: [...[101, 102, 103].map((id) => member(id)), learner], standbys: [] }), [
      'n103',
    ]);
    expect(steps.filter(({ isTimeUnknown }) => isTimeUnknown).map(({ type }) => type)).toEqual([
      'in-sync',
      'swap',
      'remove',
    ]);
    expect(summaryOf(steps)).toContain('is 1 after an unknown time');
  });

  it("a standby takes the leader's place, at the times of the policy", () => {
    const timeline = played(model(), ['n101']);
    expect(brief(timeline)).toEqual([
      ...['0 now 1', '0 failure 0', '1.5 election 0', '1.5 reserve 0', '5 activate 0', '9 in-sync 0', '19 swap 1'],
      '1800 remove 1',
    ]);
    expect(summaryOf(timeline.steps)).toBe(
      'The failure tolerance falls from 1 to 0, and is 1 after about 19s. In the end n102, n103 and s1 vote.',
    );
    const roles = timeline.steps.map(({ machines }) => machines.find(({ key }) => key.endsWith('3e9'))?.role);
    expect([...new Set(roles)]).toEqual(['standby', 'learner', 'voter']);
  });

  it.each([
    ['is expected to start', 500, ['now', 'in-sync', 'swap', 'remove']],
    ['is given up once it is overdue', 60_000, expect.not.arrayContaining(['swap'])],
  ])('an activated standby that has not answered %s', (_, activatedMs, types) => {
    const downFor = (ms: number) => {
      const seen = { answers: false, replication: 'probe', match: 0 } as const;
      return { ...seen, track: trackMember(undefined, seen, { ...POLICY, lastIndex: 100 }, NOW_MS - ms) };
    };
    const activated = member(104, {
      ...downFor(activatedMs),
      ...{ role: 'learner', origin: 'automation', promotion: 'failover' },
      ...{ started: false, protocol: null, addedAtMs: NOW_MS - activatedMs },
    });
    const members = [member(101), member(102), member(103, downFor(90_000)), activated];
    expect(played(model({ members, standbys: [] }), []).steps.map(({ type }) => type)).toEqual(types);
  });

  it('a voter that has shut down cleanly gets the whole wait', () => {
    const seen = { answers: false, replication: 'probe', match: 100, hasStopped: true } as const;
    const stopped = member(103, {
      ...seen,
      track: trackMember(undefined, seen, { ...POLICY, lastIndex: 100 }, NOW_MS),
    });
    expect(brief(played(model({ members: [member(101), member(102), stopped] }), []))).toContain('15 activate 0');
  });

  it('a failover learner needs no copy', () => {
    const members = [...model().members, member(104, { role: 'learner', promotion: 'failover' })];
    expect(brief(played(model({ members }), ['n102'])).slice(0, 3)).toEqual(['0 now 1', '0 failure 0', '15 swap 1']);
  });

  it('nothing follows the loss of the quorum, or a pause', () => {
    const lost = played(model(), ['n102', 'n103']);
    expect([brief(lost), lost.hasQuorum]).toEqual([['0 now 1', '0 failure 0', '0 no-quorum 0'], false]);
    const paused = played(model({}, { paused: true }), ['n102']);
    expect([brief(paused), paused.holds[0]?.reason]).toEqual([['0 now 1', '0 failure 0'], 'paused']);
  });

  it('of thousands of standbys, the one is chosen that the planner would choose', () => {
    const members = [101, 102, 103].map((id) => member(id, { zone: `z${id}` }));
    const standbys = Array.from({ length: 3000 }, (_, at) => standby(at, { zone: at < 2990 ? 'z101' : 'z102' }));
    const { steps } = played(model({ members, standbys }), ['n102', 's2990']);
    expect(summaryOf(steps)).toContain('n101, n103 and s2991 vote');
    expect(steps[0]?.machines.length).toBeLessThan(70);
  });
});

describe('a command', () => {
  it.each([
    [{ type: 'drain', machine: 'n101' }, 'stays at 1. In the end n102, n103 and s1 vote.'],
    [
      { type: 'remove', machine: 'n101' },
      'falls from 1 to 0, and is 1 after about 14s. In the end n102, n103 and s1 vote.',
    ],
    [
      { type: 'demote', machine: 'n102' },
      'falls from 1 to 0, and is 1 after about 14s. In the end n101, n103 and s1 vote.',
    ],
    [
      { type: 'replace', machine: 'n102', peerUrls: ['http://new:2380'] },
      'stays at 1. In the end n101, n103 and the new member vote.',
    ],
    [
      { type: 'add', machine: 'n4', role: 'voter', peerUrls: ['http://new:2380'] },
      'In the end n101, n102, n103 and n4 vote.',
    ],
    [{ type: 'leave', machine: 'n101' }, 'stays at 1. In the end n102, n103 and s1 vote.'],
    [{ type: 'leave', machine: 'n102', waitMs: 2000 }, 'falls from 1 to 0'],
    [{ type: 'move-leader', machine: '66' }, 'stays at 1. The voters stay the same.'],
  ])('%j has its effect', (command, effect) => {
    expect(summaryOf(played(model(), [], command).steps)).toContain(effect);
  });

  it('is refused by the checks of the real one, also for a failure that is only assumed', () => {
    expect(() => played(model({ standbys: [] }), [], { type: 'drain', machine: 'n102' })).toThrow(
      'two voters would be left',
    );
    expect(() => played(model(), ['n103'], { type: 'remove', machine: 'n102' })).toThrow('1 of 2 voters answer');
  });

  it.each([
    [{ type: 'constructor' }, 'there is no command "constructor"'],
    [{ type: 'drain' }, 'give the name or id'],
    [{ type: 'drain', machine: 'n9' }, 'no machine has the name or id "n9"; there are n101, n102, n103 and s1'],
    [{ type: 'add', role: 'boss' }, 'there is no role "boss"'],
    [{ type: 'add', peerUrls: ['nowhere'] }, 'URLs are invalid'],
  ])('%j is an error', (command, text) => {
    expect(() => played(model(), [], command)).toThrow(text);
  });
});

it('a name that two machines have, and a zone that none has, are errors', () => {
  expect(() => machineNamed(model({ standbys: [standby(1, { name: 'n101' })] }), 'n101')).toThrow(
    '2 machines are "n101"',
  );
  expect(() => machinesIn(model(), '')).toThrow('no machine has a zone');
});

it('a removal of two voters, of which one is drained, only demotes that one, as the real change does', () => {
  const members = [...model().members, member(104), member(105, { draining: true })];
  const planned = { term: 2, configIndex: 1, text: '', cause: 'over-size', automatic: true } as const;
  const after = carryOut(model({ members, standbys: [] }), { type: 'remove', memberIds: [104, 105], ...planned });
  expect(after.members.slice(3)).toMatchObject([{ name: 'n105', role: 'learner' }]);
  expect(after.standbys).toMatchObject([{ name: 'n104', drained: false }]);
  expect(after.removals).toEqual([{ atMs: NOW_MS, memberIds: [104] }]);
});

it('the real tables stay unchanged', () => {
  const start = model();
  const { members, ladder, standbys } = start.tables;
  const content = () => structuredClone([members.list(), standbys.list(), ladder.removals, ladder.isDraining(101)]);
  const writes = () => [members, ladder, standbys].flatMap((table) => table.takeWrites());
  const before = content();
  writes();
  expect(played(start, [], { type: 'drain', machine: 'n101' }).model.standbys).toMatchObject([{ drained: true }]);
  played(start, ['n102']);
  expect([content(), writes()]).toEqual([before, []]);
});

it('a command changes a size that no operator has set', () => {
  const add = { type: 'add', machine: 'n4', peerUrls: ['http://new:2380'] };
  const grown = played(model({}, { activeSize: 'auto' }), [], add).model;
  const { steps } = played(grown, [], { type: 'remove', machine: 'n103' });
  expect(grown.policy.activeSize).toBe(4);
  expect(summaryOf(steps)).toContain('In the end n101, n102 and n4 vote.');
});

it('a copy is forecast to take longer for many records, and under a limit', () => {
  const bytes = 1280 * 1024 * 1024;
  expect([60_000, 6_000_000].map((records) => copyMs({ bytes, records }, 0))).toEqual([11_000, 110_000]);
  expect(copyMs({ bytes, records: 60_000 }, bytes / 100)).toBe(100_000);
});
