import { expect, it } from 'vitest';
import { checkRemoveMember, checkTransfer, pickTransferTarget } from '../src/index.js';
import { voters } from './fate.js';
import { learner, planned, view } from './views.js';

const THREE = { activeSize: 3 };
const CUT = { 2: { unconnectedIds: [3] } };

it('a shrink removes a voter that lacks a link', () => {
  expect(planned(voters(4, CUT), THREE).does).toEqual(['remove 3 over-size']);
});

it('a drain waits for a link between the voters that stay', () => {
  expect(planned(voters(4, { ...CUT, 4: { draining: true } }), THREE)).toMatchObject({ does: [], holds: ['4 slack'] });
  expect(planned(voters(4, { ...CUT, 3: { draining: true } }), THREE).does).toEqual(['remove 3 drained']);
});

it('a move waits for the links of the new voter', () => {
  const members = voters(3, { 1: { zone: 'a' }, 2: { zone: 'b' }, 3: { zone: 'a' } });
  const does = (unconnectedIds: number[]) =>
    planned([...members, learner(4, { zone: 'c', unconnectedIds })], THREE).does;
  expect([does([2]), does([])]).toEqual([[], ['swap 3 for 4']]);
});

it('an operator cannot remove the voter that connects the others', () => {
  const cluster = view(voters(3, CUT));
  expect(checkRemoveMember(cluster, 1)).toMatchObject({ reason: 'unhealthy' });
  expect(checkRemoveMember(cluster, 2).ok).toBe(true);
  expect(checkRemoveMember(cluster, 1, { strict: false }).ok).toBe(true);
});

it('leadership goes to a voter that reaches the others', () => {
  const cluster = view(voters(4, CUT));
  expect(pickTransferTarget(cluster)).toEqual({ ok: true, id: 4 });
  expect([1, 2, 3, 4].map((id) => checkTransfer(cluster, id).ok)).toEqual([true, false, false, true]);
  expect(pickTransferTarget(view(voters(4, { 2: { unconnectedIds: [3, 4] } })), [3, 4]).ok).toBe(false);
});
