import { afterEach, expect, test, vi } from 'vitest';
import { AccessBarrier } from '../../src/dispatch/access-barrier.js';

afterEach(() => vi.useRealTimers());

const answer = (enabled: boolean, authRevision: number) => async () => ({ header: undefined, enabled, authRevision });

test.each([
  ['has the same users and roles', true, answer(false, 3)],
  ['has changed a role', false, answer(false, 4)],
  ['has enabled authentication', false, answer(true, 3)],
  ['does not know the question', false, () => Promise.reject(new Error('unimplemented'))],
])('a member that cannot catch up, and whose leader %s, admits a stream: %s', async (_, admits, askLeader) => {
  vi.useFakeTimers();
  const member = {
    config: { electionTimeoutMs: 1000 },
    node: { commitBarrier: () => new Promise(() => undefined) },
    state: { mvcc: { auth: { enabled: false, revision: 3 } } },
  };
  const admitted = vi.fn();
  void new AccessBarrier(member as never, {} as never, askLeader)
    .wait({ raw: null, timeoutMs: 5000 }, 5000)
    .then(admitted);
  await vi.advanceTimersByTimeAsync(4000);
  expect(admitted).toHaveBeenCalledTimes(Number(admits));
});
