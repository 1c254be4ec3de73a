import { describe, expect, it } from 'vitest';
import {
  type ClusterView,
  checkRollout,
  type MemberView,
  type Policy,
  type RolloutQuestion,
  type StandbyView,
} from '../src/index.js';
import { learner, NOW_MS, policy, silentFor, standby, view, voter } from './views.js';
import { n, s, verdict } from './wording.js';

const DOWN = silentFor(2_000);
const PAIR = [voter(1), voter(2)];
const waits = (why: string): string => `unhealthy: no voter may stop yet: ${why}`;

/** Voters with the ids from 1, of which the last `down` are silent. */
function voters(count: number, down: number): MemberView[] {
  return Array.from({ length: count }, (_, at) => voter(at + 1, at < count - down ? {} : DOWN));
}
const numbered = (members: readonly MemberView[]): MemberView[] =>
  members.map((member) => ({ ...member, ordinal: member.id - 1 }));

/** A standby asks, unless the question names a member. */
function ask(
  members: readonly MemberView[],
  activeSize: number,
  question: Partial<RolloutQuestion> = {},
  rest: Partial<ClusterView> = {},
  settings: Partial<Policy> = {},
): string {
  const asked = { memberId: 0, waitingIds: [], ...question };
  return verdict(checkRollout(view(members, rest), asked, policy({ activeSize, ...settings }), NOW_MS));
}

describe('a rollout', () => {
  it('waits while the voters are being changed', () => {
    expect(ask(voters(3, 0), 3, {}, { outgoingVoters: [1] })).toBe(waits('the voters are being changed'));
  });

  it('treats a voter that answers but cannot write as down', () => {
    expect(ask([voter(1, { fault: 'disk-stalled' }), voter(2), voter(3)], 3)).toBe(waits(`${n(1)} is down`));
  });

  it('waits for a learner that is about to vote', () => {
    const ofThree = waits('there are 2 voters, and activeSize is 3');
    expect(ask([...PAIR, learner(3)], 3)).toBe(ofThree);
    expect(ask([...PAIR, learner(3, { promotion: 'join' })], 3)).toBe(ofThree);
    expect(ask([voter(1), learner(2)], 2)).toBe(waits('there is 1 voter, and activeSize is 2'));
  });

  it.each<[string, Partial<MemberView>]>([
    ['needs a command', { promotion: 'manual' }],
    ['is drained', { draining: true }],
    ['is silent', DOWN],
  ])('does not wait for a learner that %s', (_, state) => {
    expect(ask([...PAIR, learner(3, state)], 3)).toBe('ok');
  });

  it('does not wait for a standby that is never activated', () => {
    expect(ask(PAIR, 3, {}, { standbys: [standby(9, { standbyOnly: true })] })).toBe('ok');
  });

  it('names the missing links of the voter that asks, and is not held by a harmless link of others', () => {
    const members = voters(5, 0).with(1, voter(2, { unconnectedIds: [3] }));
    expect(ask(members, 5, { memberId: 5, unconnectedIds: [3, 4] })).toBe(
      waits(`${n(5)} has no connection to ${n(3)}, ${n(4)}`),
    );
    expect(ask(members.with(1, voter(2, { unconnectedIds: [3, 4] })), 5, { memberId: 5 })).toBe('ok');
  });

  it('holds a voter whose links to working voters are just a quorum', () => {
    expect(ask(voters(7, 1), 7, { memberId: 2, unconnectedIds: [3, 4] })).toContain('has no connection');
  });

  it('counts only the connections to voters that work', () => {
    expect(ask(voters(5, 1), 5, { memberId: 2, unconnectedIds: [5] })).toBe('ok');
    expect(ask(voters(5, 1), 5, { memberId: 2, unconnectedIds: [3, 5] })).toBe(
      waits(`${n(2)} has no connection to ${n(3)}`),
    );
  });
});

describe('the voter that is kept ready for clients', () => {
  const TWO_DOWN = waits(`${n(4)} is down, ${n(5)} is down`);

  it('is the working voter with the lowest ordinal', () => {
    const answers = [1, 2, 3].map((memberId) => ask(numbered(voters(5, 2)), 5, { memberId }));
    expect(answers).toEqual(['ok', TWO_DOWN, TWO_DOWN]);
  });

  it('is, without ordinals, the leader once every other voter waits', () => {
    expect(ask(voters(5, 2), 5, { memberId: 1, waitingIds: [2] })).toBe(TWO_DOWN);
    expect(ask(voters(5, 2), 5, { memberId: 1, waitingIds: [2, 3] })).toBe('ok');
  });

  it('waits too if there is no quorum', () => {
    expect(ask(numbered(voters(3, 2)), 3, { memberId: 1 })).toBe(waits(`${n(2)} is down, ${n(3)} is down`));
  });

  it('waits too if it lacks connections', () => {
    expect(ask(numbered(voters(3, 0)), 3, { memberId: 1, unconnectedIds: [2, 3] })).toBe(
      waits(`${n(1)} has no connection to ${n(2)}, ${n(3)}`),
    );
  });
});

describe('a new machine that may get no vote', () => {
  const UNCHECKED = { inspection: null };
  const askAs = (state: Partial<StandbyView>, rest: Partial<ClusterView> = {}, settings: Partial<Policy> = {}) =>
    ask(voters(3, 0), 3, { registrationId: 9 }, { standbys: [standby(9, state)], ...rest }, settings);

  it('waits as a learner, unless it is promoted by hand', () => {
    const members = [
      ...voters(3, 0),
      learner(4, UNCHECKED),
      learner(5, { ...UNCHECKED, promotion: 'manual' }),
      learner(6),
    ];
    expect([4, 5, 6].map((memberId) => ask(members, 3, { memberId }))).toEqual([
      waits(`${n(4)} is being checked`),
      'ok',
      'ok',
    ]);
  });

  it('waits as a learner during a pause only if no voter may fail', () => {
    const among = (count: number) => ask([...voters(count, 0), learner(4)], 3, { memberId: 4 }, {}, { paused: true });
    expect([among(2), among(3)]).toEqual([waits(`${n(4)} gets no vote while the automation is paused`), 'ok']);
  });

  it('waits as a standby, and says why', () => {
    expect(askAs({ registrationId: 8 })).toBe(waits('this machine is not registered'));
    expect(askAs({ drained: true, ordinal: 3 })).toContain('not eligible to vote: an operator has drained');
    expect(askAs({}, {}, { autoPromote: { join: true, size: false, failover: true } })).toContain('without size');
  });

  it('waits as a replica only if its ordinal is meant to vote', () => {
    const answers = [2, 3].map((ordinal) => askAs({ ...UNCHECKED, ordinal }, { replicas: { count: 4, maxVoters: 3 } }));
    expect(answers).toEqual([waits(`${s(9)} is being checked`), 'ok']);
  });
});
