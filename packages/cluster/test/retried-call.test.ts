import { RaftNodeError } from '@understudy/raft-node';
import { expect, it, vi } from 'vitest';
import { toClusterError } from '../src/channel/to-cluster-error.js';
import { RefusedChange } from '../src/ladder/member-commands.js';
import { type RetriedCall, runCall } from '../src/replica/retried-call.js';
import { ClusterError } from '../src/runtime/errors.js';
import { outcomeAfter, useFakeClock } from './fake-clock.js';

const NO_LEADER = new ClusterError('unavailable', 'no leader');
const LOST = new ClusterError('unavailable', 'connection lost', { outcome: 'unknown' });
const REFUSED = new ClusterError('refused', 'unsafe');

function call(attempt: RetriedCall<unknown>['attempt'], more: Partial<RetriedCall<unknown>> = {}): Promise<unknown> {
  useFakeClock();
  return outcomeAfter(
    1100,
    runCall({ attempt, timeoutMs: 1000, signal: undefined, isIdempotent: false, endError: () => null, ...more }),
  );
}

it.each([
  ['is retried while it was not applied', [NO_LEADER, NO_LEADER], false, { isDone: true }],
  ['is not retried if it may have been applied', [LOST], false, { outcome: 'unknown' }],
  ['is not retried if a retry may have been applied', [NO_LEADER, LOST], false, { outcome: 'unknown' }],
  ['is retried in any case if it is idempotent', [LOST], true, { isDone: true }],
  ['is not retried after a refusal', [REFUSED], true, { code: 'refused', outcome: 'not-applied' }],
  [
    'keeps an unknown outcome through later attempts',
    [LOST, NO_LEADER, REFUSED],
    true,
    { code: 'refused', outcome: 'unknown' },
  ],
])('a call %s', async (_, errors, isIdempotent, expected) => {
  const attempt = vi.fn().mockResolvedValue({ isDone: true });
  for (const error of errors) attempt.mockRejectedValueOnce(error);
  expect(await call(attempt, { isIdempotent })).toMatchObject(expected);
});

it('all attempts share one deadline, and the call ends with the last cause', async () => {
  const deadlines = new Set<number>();
  const attempt = async (leftMs: number) => {
    deadlines.add(performance.now() + leftMs);
    throw NO_LEADER;
  };
  expect(await call(attempt)).toBe(NO_LEADER);
  expect([...deadlines]).toEqual([1000]);
});

it.each([
  ['aborted', { signal: AbortSignal.abort() }],
  ['failed', { endError: () => toClusterError(new Error('a bug')) }],
  ['invalid-argument', { timeoutMs: 0 }],
])('a call that cannot begin fails with %s, and is not applied', async (code, more) => {
  expect(await call(() => expect.unreachable(), more)).toMatchObject({ code, outcome: 'not-applied' });
});

it('the outcome is unknown if a call is aborted while it runs', async () => {
  const abort = new AbortController();
  const attempt = () => new Promise(() => setTimeout(() => abort.abort(), 10));
  expect(await call(attempt, { signal: abort.signal })).toMatchObject({ code: 'aborted', outcome: 'unknown' });
});

const raftError = (code: RaftNodeError['code'], outcome: string) =>
  Object.assign(new RaftNodeError(code, code), { outcome });

it.each([
  [raftError('not-leader', 'not-applied'), 'unavailable', 'not-applied'],
  [raftError('stopped', 'unknown'), 'unavailable', 'unknown'],
  [raftError('timeout', 'unknown'), 'timeout', 'unknown'],
  [raftError('overloaded', 'not-applied'), 'overloaded', 'not-applied'],
  [raftError('change-refused', 'not-applied'), 'refused', 'not-applied'],
  [new RefusedChange('lagging', 'lagging'), 'unavailable', 'not-applied'],
  [new RefusedChange('last-voter', 'last voter'), 'refused', 'not-applied'],
  [new Error('a bug'), 'failed', 'unknown'],
])('%s reaches the user as %s, %s', (cause, code, outcome) => {
  expect(toClusterError(cause)).toMatchObject({ code, outcome });
});
