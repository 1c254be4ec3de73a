import { expect, it, vi } from 'vitest';
import { Leadership } from '../src/member/leadership.js';
import { outcomeAfter, pass } from './fake-clock.js';
import { scriptedMember } from './scripted-member.js';

/** Each round takes 100 ms. */
async function lead() {
  const { member, node } = await scriptedMember();
  const readBarrier = vi.fn(() => new Promise((resolve) => setTimeout(resolve, 100)));
  return { node, readBarrier, leadership: new Leadership({ ...member, readBarrier }) };
}

it.each([
  ['steps down', { leader: 0 }],
  ['is elected again', { term: 5 }],
])('a leader that %s during the round runs no handler', async (_, change) => {
  const { node, leadership } = await lead();
  const handler = vi.fn();
  const answer = leadership.before(handler)(null, null);
  await pass(50);
  Object.assign(node, change);
  expect(await outcomeAfter(50, answer)).toMatchObject({ code: 'unavailable', outcome: 'not-applied' });
  expect(handler).not.toHaveBeenCalled();
});

it('callers share the next round, and never one that has begun', async () => {
  const { leadership, readBarrier } = await lead();
  await outcomeAfter(50, leadership.confirm());
  const later = Promise.race([leadership.confirm(), leadership.confirm()]);
  expect(await outcomeAfter(90, later)).toBe('pending');
  expect(await outcomeAfter(200, later)).toBeUndefined();
  expect(readBarrier).toHaveBeenCalledTimes(2);
});

it('a failed round fails its own callers only', async () => {
  const { leadership, readBarrier } = await lead();
  readBarrier.mockRejectedValueOnce(new Error('no quorum'));
  await expect(leadership.confirm()).rejects.toThrow('no quorum');
  expect(await outcomeAfter(100, leadership.confirm())).toBeUndefined();
});
