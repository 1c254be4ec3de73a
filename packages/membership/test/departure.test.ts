import { describe, expect, it } from 'vitest';
import { type MemberView, plan } from '../src/index.js';
import { type Cluster, executeAction } from './model/carry-out.js';
import { learner, NOW_MS, planned, policy, silentFor, standby, view, voter } from './views.js';

const FIVE = [voter(1), voter(2), voter(3), voter(4), voter(5)];

describe('a voter that is to be removed', () => {
  it('is replaced by promote, then remove', () => {
    const successor = learner(6, { promotion: 'join', replaces: 2 });
    expect(planned([...FIVE, successor]).does).toEqual(['promote 6']);
    expect(planned([...FIVE, { ...successor, role: 'voter' }]).does).toEqual(['remove 2 replaced']);
  });

  it('transfers leadership first if it is the leader', () => {
    const successor = voter(6, { replaces: 1 });
    expect(planned([...FIVE, successor]).does).toEqual(['transfer to 2']);
  });

  it('stays if its drain is cancelled; its replacement is removed instead, even if it is the leader', () => {
    const given = { activeSize: 5 } as const;
    const comer = { origin: 'automation', replaces: 5 } as const;
    expect(planned([...FIVE, learner(6, comer)], given).does).toEqual(['remove 6 surplus']);
    expect(planned([...FIVE, voter(6, comer)], given).does).toEqual(['remove 6 over-size']);
    const leads = voter(6, { ...comer, replaces: 4 });
    expect(planned([...FIVE, leads], given, { leaderId: 6 }).does).toEqual(['transfer to 1']);
  });

  it('can be replaced even if it is the only voter', () => {
    const successor = learner(2, { promotion: 'join', replaces: 1 });
    expect(planned([voter(1), successor]).does).toEqual(['promote 2']);
    expect(planned([voter(1), { ...successor, role: 'voter' }]).does).toEqual(['transfer to 2']);
    expect(planned([voter(1), { ...successor, role: 'voter' }], {}, { leaderId: 2 }).does).toEqual([
      'remove 1 replaced',
    ]);
  });

  it('is replaced by a standby when it is drained', () => {
    const draining = FIVE.map((member) => (member.id === 3 ? { ...member, draining: true } : member));
    const given = { activeSize: 5 } as const;
    expect(planned(draining, given, { standbys: [standby(9)] })).toMatchObject({
      does: ['reserve 9 drain 3'],
      holds: ['3 replacing'],
    });
    expect(planned([...draining, learner(6)], given).does).toEqual(['promote 6']);
    expect(planned([...draining, voter(6)], given).does).toEqual(['remove 3 drained']);
  });

  it('is removed without a replacement only if the cluster still survives one failure', () => {
    const drain = (members: readonly MemberView[]) =>
      members.map((one) => (one.id === 2 ? { ...one, draining: true } : one));
    expect(planned(drain(FIVE)).does).toEqual(['remove 2 drained']);
    expect(planned(drain([voter(1), voter(2), voter(3)]))).toMatchObject({
      does: [],
      holds: ['2 no-standby', '2 two-voters'],
    });
    expect(planned(drain([voter(1), voter(2)])).does).toEqual(['remove 2 drained']);
    expect(planned(drain([...FIVE.slice(0, 4), voter(5, silentFor(1_000))]))).toMatchObject({
      holds: expect.arrayContaining(['2 slack']),
    });
  });

  it('stays while it is the only voter, and the plan gives that reason', () => {
    const { actions, holds } = plan(view([voter(1, { draining: true })]), policy(), NOW_MS);
    expect(actions).toEqual([]);
    expect(holds.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/until another member votes.*only voter/),
    );
  });

  it('is replaced without lowering the failure tolerance, for each of five voters in turn', () => {
    let cluster: Cluster = { view: view(FIVE), policy: policy(), nextId: 100 };
    for (const old of FIVE) {
      const successor = learner(old.id + 10, { promotion: 'join', replaces: old.id });
      cluster = { ...cluster, view: { ...cluster.view, members: [...cluster.view.members, successor] } };
      for (let step = 0; step < 4; step++) {
        const { actions, slack } = plan(cluster.view, cluster.policy, NOW_MS);
        expect(slack).toBeGreaterThanOrEqual(2);
        for (const action of actions) cluster = executeAction(cluster, action, NOW_MS, { returns: false });
      }
    }
    expect(cluster.view.members.map(({ id, role }) => `${id} ${role}`)).toEqual(
      [11, 12, 13, 14, 15].map((id) => `${id} voter`),
    );
  });
});

describe('with more voters than activeSize', () => {
  const given = { activeSize: 3 } as const;

  it('the worst voter is removed first: unreachable, then from the most crowded zone, then the newest', () => {
    const silent = FIVE.map((member) => (member.id === 2 ? { ...member, ...silentFor(1_000) } : member));
    expect(planned(silent, given).does).toEqual(['remove 2 over-size']);
    const zoned = FIVE.map((member) => ({
      ...member,
      zone: member.id === 2 || member.id === 3 ? 'a' : `z${member.id}`,
    }));
    expect(planned(zoned, given).does).toEqual(['remove 3 over-size']);
    expect(planned(FIVE, given).does).toEqual(['remove 5 over-size']);
  });

  it('no healthy voter is removed if the failure tolerance of activeSize needs it', () => {
    const two = [voter(1), voter(2), voter(3), voter(4), voter(5, { recovering: true })];
    expect(planned(two, given).does).toEqual(['remove 5 over-size']);
    expect(planned([voter(1), voter(2), voter(3)], { activeSize: 2 })).toMatchObject({ does: [], holds: ['3 slack'] });
  });

  it('three voters shrink to one in a single step that keeps the leader', () => {
    expect(planned([voter(1), voter(2), voter(3)], { activeSize: 1 }).does).toEqual(['remove 2,3 over-size']);
    expect(planned([voter(1, { pinned: true }), voter(2)], { activeSize: 1 }, { leaderId: 2 }).does).toEqual([]);
  });

  it('no standby is reserved for an unreachable voter that is about to be removed', () => {
    const four = [voter(1), voter(2), voter(3), voter(4, silentFor(1_000))];
    expect(planned(four, given, { standbys: [standby(9)] }).does).toEqual(['remove 4 over-size']);
  });

  it('a pinned voter is not chosen for removal', () => {
    expect(planned([...FIVE.slice(0, 4), voter(5, { pinned: true })], given).does).toEqual(['remove 4 over-size']);
  });

  it('no voter is removed if the only extra one is pinned', () => {
    expect(planned([voter(1), voter(2), voter(3), voter(4, { pinned: true })], given).does).toEqual([]);
  });
});

describe('learners', () => {
  const TRIO = [voter(1), voter(2), voter(3)];
  const given = { activeSize: 3 } as const;
  const own = { origin: 'automation' } as const;

  it('added by the automation are removed after learnerStall without progress, or when not needed', () => {
    expect(planned([...TRIO, learner(4, { ...own, ...silentFor(300_000) })], given).does).toEqual(['remove 4 stalled']);
    const never = learner(4, { ...own, started: false, ...silentFor(300_000) });
    expect(planned([...TRIO, never], given).does).toEqual(['remove 4 never-started']);
    expect(planned([...TRIO, learner(4, own)], given).does).toEqual(['remove 4 surplus']);
    expect(planned([...TRIO, learner(4)], given).does).toEqual([]);
  });

  it('demoted by an operator are kept', () => {
    const demoted = { ...own, promotion: 'manual' } as const;
    expect(planned([...TRIO, learner(4, demoted)], given).does).toEqual([]);
    expect(planned([...TRIO, learner(4, { ...demoted, ...silentFor(300_000) })], given).does).toEqual([]);
  });

  it('are removed after removeDelay too if an operator added them and learnerStall is longer', () => {
    const long = { ...given, learnerStallMs: 3_600_000 };
    const silent = learner(4, silentFor(1_800_000));
    expect(planned([...TRIO, silent], long)).toMatchObject({ does: [], alarms: ['raise stalled 4'] });
    const alarms = [{ alarm: 'stalled', memberId: 4 }] as const;
    expect(planned([...TRIO, silent], long, { alarms }).does).toEqual(['remove 4 silent']);
  });

  it('added by an operator are removed only after removeDelay and an alarm', () => {
    const never = learner(4, { promotion: 'join', started: false, ...silentFor(900_000), addedAtMs: NOW_MS - 900_000 });
    const soon = { ...given, removeDelayMs: 900_000 };
    expect(planned([...TRIO, never], given)).toMatchObject({ does: [], alarms: ['raise never-started 4'] });
    expect(planned([...TRIO, never], soon)).toMatchObject({ does: [], alarms: ['raise never-started 4'] });
    const alarms = [{ alarm: 'never-started', memberId: 4 }] as const;
    expect(planned([...TRIO, never], soon, { alarms }).does).toEqual(['remove 4 never-started']);
    expect(planned([...TRIO, never], given, { alarms }).does).toEqual([]);
    // The size of the cluster is not set yet, so only the alarm is raised.
    const auto = { removeDelayMs: 900_000 };
    expect(planned([...TRIO, never], auto)).toMatchObject({ does: [], alarms: ['raise never-started 4'] });
    const forEver = planned([...TRIO, never], auto, { alarms });
    expect(forEver.does).toEqual([]);
    expect(forEver.full.explain).toContain(
      'hold: n4 (0000000000000004) has not started for 15m; while activeSize is auto, only a command removes it',
    );
    expect(planned([...TRIO, never], given, { alarms }).full.explain).toContain(
      'hold: n4 (0000000000000004) has not started for 15m; after 30m, it is removed',
    );
    const reader = voter(5, { role: 'reader', ...silentFor(900_000) });
    expect(planned([...TRIO, reader], soon, { alarms: [{ alarm: 'stalled', memberId: 5 }] }).does).toEqual([
      'remove 5 silent',
    ]);
  });
});
