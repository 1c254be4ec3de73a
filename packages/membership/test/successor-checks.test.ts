import { describe, expect, it } from 'vitest';
import {
  checkDrain,
  checkDrainCancel,
  checkLeave,
  checkReplaceByStandby,
  type MemberView,
  pickTransferTarget,
  type StandbyView,
} from '../src/index.js';
import { learner, NOW_MS, policy, standby, view, voter } from './views.js';
import { n, verdict } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const DRAINED = { draining: true };
const FOR_SIZE = { triggers: { join: false } };
const MANUAL = { promotion: 'manual' } as const;

describe('a drain', () => {
  it.each<[string, MemberView[], number]>([
    ['a learner, however few voters there are', [...PAIR, learner(4, MANUAL)], 4],
    ['a voter that is drained already', [...PAIR, voter(3, DRAINED)], 3],
    ['one of three, if a learner waits for a free place', [...TRIO, learner(4, FOR_SIZE)], 3],
    ['one of two, since that frees no place for such a learner', [...PAIR, learner(4, FOR_SIZE)], 2],
  ])('is allowed for %s', (_, members, id) => {
    expect(verdict(checkDrain(view(members), id))).toBe('ok');
  });

  it('counts the learners that replace drained voters, each voter once', () => {
    const replacing = (id: number, replaces: number, more = {}) =>
      learner(id, { ...FOR_SIZE, replaces, origin: 'automation', ...more });
    const third = (learners: MemberView[], standbys = [standby(9)]) =>
      checkDrain(
        view([voter(1, DRAINED), voter(2, DRAINED), voter(3), ...learners], { standbys }),
        3,
        policy({ activeSize: 3 }),
      ).ok;
    expect(third([replacing(4, 1), replacing(5, 2)])).toBe(true);
    expect(third([replacing(4, 1), replacing(5, 2)], [])).toBe(false);
    expect(third([replacing(4, 1), replacing(5, 1)])).toBe(false);
    expect(third([replacing(4, 1), replacing(5, 2, { lost: true })])).toBe(false);
  });

  it('does not count standbys whose activation would exceed activeSize', () => {
    const cluster = view(TRIO, { standbys: [standby(9)] });
    expect(checkDrain(cluster, 3, policy({ activeSize: 2 }))).toMatchObject({ reason: 'two-voters' });
  });

  it('is refused with "needed for another place" if the only standby must fill an existing vacancy', () => {
    const refusal = verdict(checkDrain(view(PAIR, { standbys: [standby(9)] }), 2, policy({ activeSize: 3 })));
    expect(refusal).toContain('no standby can be activated: 1 needed for another place');
  });

  it('is refused with activeSize 1 if two voters would remain because one is pinned', () => {
    const one = policy({ activeSize: 1 });
    expect(checkDrain(view(TRIO), 2, one).ok).toBe(true);
    expect(checkDrain(view([...PAIR, voter(3, { pinned: true })]), 2, one)).toMatchObject({ reason: 'two-voters' });
  });

  it('is refused if one of three voters would be left, or none', () => {
    expect(verdict(checkDrain(view([...PAIR, voter(3, DRAINED)]), 2))).toBe(
      `two-voters: without ${n(2)} one voter would be left to carry the cluster alone; no more can come: there is no ` +
        `standby. First add or start a machine that can take its place, or remove ${n(2)} anyway`,
    );
    expect(verdict(checkDrain(view([voter(1)]), 1))).toBe(
      `last-voter: ${n(1)} is the last voter that is not drained, and nobody could replace it`,
    );
  });

  it.each<[string, Partial<MemberView>, string]>([
    ['can be cancelled if the automation brought the replacement', { origin: 'automation', replaces: 3 }, 'ok'],
    ['can be cancelled while an operator replaces another voter', { replaces: 2 }, 'ok'],
    [
      'cannot be cancelled while the replacement that an operator added is there',
      { replaces: 3 },
      `replacing: ${n(4)} was added to replace ${n(3)}; to keep ${n(3)}, remove that one`,
    ],
  ])('%s', (_, successor, expected) => {
    expect(verdict(checkDrainCancel(view([...PAIR, voter(3, DRAINED), learner(4, successor)]), 3))).toBe(expected);
  });
});

describe('a replacement without a named machine', () => {
  it.each<[string, Partial<MemberView>]>([
    ['a voter that once was a learner', { role: 'voter' }],
    ['a reader', { role: 'reader' }],
    ['a drained learner', DRAINED],
    ['a learner that lost its data', { lost: true }],
    ['a learner that lost its votes', { fault: 'vote-lost' }],
  ])('does not accept %s as the successor', (_, state) => {
    const check = checkReplaceByStandby(view([...TRIO, learner(4, state)]), 2, policy());
    expect(check).toMatchObject({ reason: 'no-standby' });
  });

  it.each<[StandbyView[], string]>([
    [[standby(9)], 'no standby is activated, since autoPromote is without size'],
    [[], 'there is no standby'],
  ])('names autoPromote in its refusal only if there are standbys (%#)', (standbys, why) => {
    const rules = policy({ autoPromote: { join: true, size: false, failover: true } });
    expect(verdict(checkReplaceByStandby(view(TRIO, { standbys }), 2, rules))).toContain(`its place: ${why};`);
  });
});

describe('in a single-voter cluster', () => {
  const leave = (other: MemberView, id: number): string =>
    verdict(checkLeave(view([voter(1), other]), id, policy(), NOW_MS));

  it('a learner may always leave', () => {
    expect(leave(learner(2, MANUAL), 2)).toBe('ok');
  });

  it('the voter may leave if a learner can be promoted automatically to replace it', () => {
    expect(leave(learner(2, FOR_SIZE), 1)).toBe('ok');
    expect(leave(learner(2, MANUAL), 1)).toBe(
      `last-voter: ${n(1)} is the only voter, and nobody can take its place: there is no standby`,
    );
  });
});

describe('the next leader', () => {
  const BEHIND = { match: 9_000 };

  it.each<[Partial<MemberView>, Partial<MemberView>, number]>([
    [DRAINED, BEHIND, 3],
    [BEHIND, DRAINED, 2],
    [DRAINED, { ...DRAINED, ...BEHIND }, 2],
  ])('is a drained voter only as a last resort: candidates %j and %j give voter %i', (second, third, id) => {
    expect(pickTransferTarget(view([voter(1), voter(2, second), voter(3, third)]))).toEqual({ ok: true, id });
  });

  it('is none of those that are excluded', () => {
    expect(pickTransferTarget(view(TRIO), [2, 3])).toEqual({
      ok: false,
      text: 'no other voter answers and replicates',
    });
  });
});

describe('a request to leave, while another voter is down', () => {
  const down = (more = {}) => voter(3, { answers: false, ...more });
  const check = (members: MemberView[], id: number, standbys: StandbyView[] = [], stops = false) =>
    verdict(checkLeave(view(members, { standbys }), id, policy(), NOW_MS, stops));

  it('is refused if the quorum needs the voter', () => {
    expect(check([...PAIR, down()], 2)).toBe(
      `needed: the quorum needs ${n(2)}, and nobody can take its place: there is no standby. First repair or remove ` +
        `the voters that do not work: ${n(3)}`,
    );
  });

  it.each<[string, Parameters<typeof check>]>([
    ['a standby can take its place', [[...PAIR, down()], 2, [standby(9)]]],
    ['its machine stops in any case', [[...PAIR, down()], 2, [], true]],
    ['it is the voter that is down', [[...PAIR, down()], 3]],
    ['the other one is being removed', [[...PAIR, down(DRAINED)], 2]],
    ['the rest is a quorum', [[...PAIR, down(), voter(4)], 2]],
  ])('is allowed if %s', (_, args) => {
    expect(check(...args)).toBe('ok');
  });
});
