import { expect, it } from 'vitest';
import { type Candidate, chooseWriter } from '../../src/backup/choose-writer.js';

const member = (id: number, role: Candidate['role'], rest: Partial<Candidate> = {}): Candidate => {
  return {
    id,
    role,
    isReady: true,
    isCorrupt: false,
    isMakingFull: false,
    isCatchingUp: false,
    failedAtMs: null,
    ...rest,
  };
};
const [LEADER, FOLLOWER, LEARNER] = [member(1, 'leader'), member(2, 'follower'), member(4, 'learner')];

it.each<[string, Candidate[], current: number, chosen: number]>([
  ['nobody without candidates', [], 2, 0],
  ['the leader if it is alone', [LEADER], 2, 1],
  ['a follower before the leader', [LEADER, FOLLOWER], 1, 2],
  ['a learner before a follower', [LEADER, FOLLOWER, LEARNER], 2, 4],
  ['no learner that is not ready', [FOLLOWER, { ...LEARNER, isReady: false }], 2, 2],
  ['the leader before a corrupt learner', [LEADER, { ...LEARNER, isCorrupt: true }], 4, 1],
  ['the same member if all are corrupt', [2, 3].map((id) => member(id, 'follower', { isCorrupt: true })), 3, 3],
  ['the same follower again', [FOLLOWER, member(3, 'follower')], 3, 3],
  ['the member that is in a full backup', [{ ...LEADER, isMakingFull: true }, LEARNER], 1, 1],
  ['the member that is catching up with late backups', [{ ...LEADER, isCatchingUp: true }, LEARNER], 1, 1],
  ['the leader before a learner that fails', [LEADER, { ...LEARNER, failedAtMs: 5 }], 4, 1],
  [
    'the one that failed first, if all fail',
    [{ ...LEADER, failedAtMs: 4 }, member(2, 'follower', { failedAtMs: 5 })],
    2,
    1,
  ],
])('backups are made by %s', (_, candidates, current, chosen) => {
  expect(chooseWriter(candidates, current)).toBe(chosen);
});

it('a member that lacks the changes gets its turn only after a long outage', () => {
  const candidates = [
    { ...LEARNER, isReady: false },
    { ...FOLLOWER, failedAtMs: 5 },
  ];
  expect([20_000, 90_000].map((ageMs) => chooseWriter(candidates, 2, ageMs))).toEqual([2, 4]);
});
