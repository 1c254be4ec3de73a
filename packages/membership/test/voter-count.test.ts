import { expect, it } from 'vitest';
import { checkDrain, checkRemoveMember, type MemberView, type Policy, redundancyProblems } from '../src/index.js';
import {
  checkReplaceBySpare,
  commandLine,
  drainedProblems,
  evenVoterProblems,
  overSizeProblems,
  sizeProblems,
  underSizeProblems,
} from '../src/internal/index.js';
import { LAST_INDEX, learner, planned, policy, silentFor, standby, view, voter } from './views.js';
import { verdict } from './wording.js';

const voters = (count: number, zones = '') =>
  Array.from({ length: count }, (_, at) => voter(at + 1, { zone: zones[at] ?? '', pinned: at >= 3 }));
const RECORDED = { activeSizeBy: 'automation' } as const;

it.each<[MemberView[], Partial<Policy>, string[]]>([
  [voters(3), { activeSize: 3 }, []],
  [voters(4), { activeSize: 3 }, ['over-size policy set activeSize=3']],
  [voters(5), { activeSize: 3 }, ['over-size policy set activeSize=5']],
  [voters(3), { activeSize: 2 }, ['over-size policy set activeSize=3']],
  [voters(3), { activeSize: 1, paused: true }, ['over-size resume']],
  [voters(4), { activeSize: 5 }, ['under-size policy set activeSize=3']],
  [voters(2), { activeSize: 3 }, ['under-size']],
  [[...voters(2), learner(3, { promotion: 'manual' })], { activeSize: 3 }, ['under-size member promote n3']],
  [[...voters(4), learner(5)], { activeSize: 5 }, ['under-size']],
  [voters(2), {}, ['even-voters']],
  [voters(4, 'abcc'), {}, ['zone-majority policy set activeSize=3', 'even-voters policy set activeSize=3']],
  [[...voters(3, 'abc'), learner(4, { promotion: 'join', zone: 'c' })], { activeSize: 3 }, ['waits-for-size']],
])('the problems with the number of voters have a command only if it helps (%#)', (members, settings, expected) => {
  const problems = [redundancyProblems, overSizeProblems, evenVoterProblems, sizeProblems].flatMap((find) =>
    find(view(members), policy(settings)),
  );
  expect(problems.map(({ code, command }) => [code, ...(command?.args ?? [])].join(' '))).toEqual(expected);
});

it('too few voters beside a spare name the member that a place is kept for, as long as it is kept', () => {
  const problemAfter = (waitedMs: number) => {
    const added = learner(9, { promotion: 'join', started: false, ...silentFor(waitedMs) });
    const cluster = view([...voters(2), added], { standbys: [standby(5)] });
    return underSizeProblems(cluster, policy({ activeSize: 3, learnerStallMs: 60_000, ...RECORDED }))[0];
  };
  expect(problemAfter(59_000)).toMatchObject({
    remedy: expect.stringMatching(/^A place is kept for n9, .*"ctl member remove n9"/),
    command: { args: ['member', 'remove', 'n9'] },
  });
  expect(problemAfter(60_000)?.remedy).toMatch(/^Enough spares/);
});

it('the command for a drained machine is safe in a shell, and is left out if it would be refused', () => {
  const standbys = [standby(9, { drained: true, name: '$(x)', peerUrls: ["http://[::1]:1/'"] })];
  const commandAt = (maxLearners: number) =>
    drainedProblems(view([voter(1), learner(2)], { standbys }), policy({ maxLearners }))[0]?.command;
  expect(commandLine(commandAt(2)?.args ?? [])).toBe(
    `ctl member add 0000000000000009 --learner --promote=size,failover '--peer-urls=http://[::1]:1/'\\'''`,
  );
  expect(commandAt(1)).toBeUndefined();
});

it.each<[number, Policy['activeSize'], boolean]>([
  [5, 5, true],
  [5, 3, false],
  [5, 'auto', false],
  [3, 'auto', true],
])('with %i voters and the size %s, a spare may replace a voter: %s', (count, activeSize, isAllowed) => {
  const members = [...voters(count), learner(9, { triggers: { join: false } })];
  expect(checkReplaceBySpare(view(members), 2, policy({ activeSize })).ok).toBe(isAllowed);
});

it('a replacement whose voter is gone fills a free place, but does not raise the size', () => {
  const late = learner(9, { promotion: 'join', replaces: 8 });
  const doneWith = (count: number) => planned([...voters(count), late], { activeSize: 3, ...RECORDED }).does;
  expect([doneWith(2), doneWith(3)]).toEqual([['promote 9'], []]);
});

it('a learner that was a replacement counts as a spare once its voter is gone', () => {
  const mayDrain = (replaces: number) =>
    checkDrain(view([...voters(3), learner(9, { replaces })]), 2, policy({ activeSize: 3 })).ok;
  expect([mayDrain(3), mayDrain(8)]).toEqual([false, true]);
});

it('a raised size goes to the learner that waits for it, not to a spare', () => {
  const learners = [learner(4, { triggers: { join: false } }), learner(5, { promotion: 'join' })];
  expect(planned([...voters(3), ...learners], { activeSize: 4 }).does).toEqual(['promote 5']);
});

it('the newest voter goes, unless another has more than a negligible lag', () => {
  const removedAt = (lag: number) => {
    const members = [voter(1), voter(2, { match: LAST_INDEX - lag }), voter(3, { addedAtMs: 5 }), voter(4)];
    return planned(members, { activeSize: 3 }, { negligibleLag: 100 }).does;
  };
  expect([removedAt(100), removedAt(101)]).toEqual([['remove 3 over-size'], ['remove 2 over-size']]);
});

it('a voter is replaced without a new machine only if one will take its place', () => {
  const answer = (learners: MemberView[], state: object, activeSize: Policy['activeSize'] = 'auto') =>
    verdict(
      checkReplaceBySpare(
        view([...voters(5), ...learners], { standbys: [standby(8, state)] }),
        2,
        policy({ activeSize }),
      ),
    );
  const spare = learner(9, { triggers: { join: false } });
  const refusal = /^no-standby: no spare would take .* set it to 5 first/;
  expect([answer([], {}), answer([learner(9, { promotion: 'join' })], { drained: true })]).toEqual(['ok', 'ok']);
  expect(answer([], { drained: true }, 5)).toContain('has nobody to take its place');
  expect(answer([], {}, 3)).toMatch(refusal);
  expect(answer([spare], { drained: true })).toMatch(refusal);
  expect(answer([spare], { untrusted: 'no certificate' })).toMatch(refusal);
  expect(answer([spare, learner(7, { promotion: 'join', replaces: 3 })], { drained: true })).toMatch(refusal);
});

it('a dead spare does not prevent the removal of a voter, but a missing link does', () => {
  const removal = (...members: MemberView[]) => verdict(checkRemoveMember(view([...voters(2), ...members]), 2));
  expect(removal(learner(3, silentFor(60_000)))).toBe('ok');
  expect(removal(voter(3, { unconnectedIds: [1] }))).toContain('no quorum would be connected');
});
