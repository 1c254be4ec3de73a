import { expect, it } from 'vitest';
import { type SizingCommand, sizeAfter } from '../src/commands/size-change.js';
import type { MemberView } from '../src/index.js';
import { learner, policy, silentFor, view, voter } from './views.js';

const ID = 20;
const DOWN = silentFor(60_000);
const DRAINED = voter(ID, { draining: true });
const SPARE = voter(21, { origin: 'automation' });
const failedOver = (rest: Partial<MemberView> = {}) => learner(ID, { ...DOWN, triggers: { join: false }, ...rest });

it.each<[SizingCommand, string, size: number, change: number, otherVoters: number, MemberView[]]>([
  ['promote', 'a learner without a place', 3, 1, 3, [learner(ID)]],
  ['promote', 'a learner with a free place', 3, 0, 2, [learner(ID)]],
  ['promote', 'a tenth voter', 9, 0, 9, [learner(ID)]],
  ['promote', 'a replacement', 3, 0, 3, [learner(ID, { replaces: 2 })]],
  ['promote', 'a drained learner', 3, 0, 3, [learner(ID, { draining: true })]],
  ['promote', 'an unknown member', 3, 0, 3, []],
  ['cancel-drain', 'a voter without a place', 3, 1, 3, [DRAINED]],
  ['cancel-drain', 'a voter whose successor votes', 3, 0, 2, [DRAINED, { ...SPARE, replaces: ID }]],
  ['cancel-drain', 'a tenth voter', 9, 0, 9, [DRAINED]],
  ['cancel-drain', 'a voter that is not drained', 3, 0, 2, [voter(ID)]],
  ['cancel-drain', 'a learner', 3, 0, 3, [learner(ID, { draining: true })]],
  ['drain', 'a voter', 4, -1, 3, [voter(ID)]],
  ['drain', 'a voter', 5, 0, 4, [voter(ID)]],
  ['remove', 'a working voter', 5, -1, 4, [voter(ID)]],
  ['remove', 'a working voter', 3, 0, 2, [voter(ID)]],
  ['remove', 'a dead voter', 5, 0, 4, [voter(ID, DOWN)]],
  ['remove', 'a voter beyond the size', 4, 0, 4, [voter(ID)]],
  ['remove', 'a voter that is being replaced', 4, 0, 3, [voter(ID), learner(21, { replaces: ID })]],
  ['remove', 'a voter that a spare has replaced', 4, -1, 3, [failedOver(), SPARE]],
  ['remove', 'a voter that a spare has replaced', 3, 0, 2, [failedOver(), SPARE]],
  ['remove', 'a dead learner, while no spare votes', 4, 0, 4, [failedOver()]],
  ['remove', 'a working learner', 4, 0, 3, [failedOver({ answers: true }), SPARE]],
  ['remove', 'a learner that never started', 4, 0, 3, [failedOver({ started: false }), SPARE]],
  ['remove', 'a learner that never voted', 4, 0, 3, [failedOver({ triggers: {} }), SPARE]],
  ['remove', "an operator's spare", 4, 0, 3, [failedOver({ triggers: { join: false, size: true } }), SPARE]],
  ['remove', 'a reader', 4, 0, 3, [failedOver({ role: 'reader' }), SPARE]],
])('%s of %s changes a recorded size of %i by %i', (command, _, activeSize, change, length, members) => {
  const cluster = view([...Array.from({ length }, (_, at) => voter(at + 1)), ...members]);
  const size = sizeAfter(cluster, policy({ activeSize, activeSizeBy: 'automation' }), command, ID);
  expect(size).toBe(change === 0 ? undefined : activeSize + change);
});
