import { describe, expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { assignLearners, readinessOf } from '../src/planner/assignment.js';
import { needsOf } from '../src/planner/need.js';
import { assess } from '../src/planner/situation.js';
import { learner, NOW_MS, policy, silentFor, view, voter } from './views.js';

const HOUR_MS = 3_600_000;
const ONE_SILENT = [voter(1), voter(2), voter(3), voter(4), voter(5, silentFor(HOUR_MS))];

/** For each place that needs a voter, its holder and the learner that is to take it. */
function assigned(members: readonly MemberView[]): [number, number | undefined][] {
  const situation = assess(view(members), policy({ activeSize: 5 }), NOW_MS);
  const assignments = assignLearners(situation, needsOf(situation), readinessOf(situation));
  return assignments.map(({ need, learner }) => [need.forMemberId, learner?.id]);
}

describe('a learner that an operator added to replace a voter', () => {
  const successorOf = (id: number, rest: Partial<MemberView> = {}): MemberView =>
    learner(6, { origin: 'operator', promotion: 'auto', replaces: id, ...rest });

  it('replaces that voter, in preference to any other learner', () => {
    expect(assigned([...ONE_SILENT, learner(7, { promotion: 'failover' }), successorOf(5)])).toEqual([[5, 6]]);
  });

  it('fills no other vacancy, however urgent', () => {
    expect(assigned([...ONE_SILENT, successorOf(2)])).toEqual([[5, undefined]]);
  });

  it('is assigned to that voter even if its promotion is manual', () => {
    expect(assigned([...ONE_SILENT, successorOf(5, { promotion: 'manual' })])).toEqual([[5, 6]]);
  });

  it('is passed over for another learner if it becomes unreachable', () => {
    expect(assigned([...ONE_SILENT, successorOf(5, silentFor(HOUR_MS)), learner(7)])).toEqual([[5, 7]]);
  });
});
