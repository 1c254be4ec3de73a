import type { PeerProgress } from '@understudy/raft-node';
import { expect, test } from 'vitest';
import { peerFault } from '../src/member/health/faults.js';

test.each([
  ['stays far behind', { peakBehindMs: 6000, notGainingMs: 6000 }, 1000, 'not-acknowledging'],
  ['catches up after an outage', { peakBehindMs: 60_000, notGainingMs: 100 }, 1000, null],
  ['stays a little behind', { peakBehindMs: 2000, notGainingMs: 60_000 }, 1000, null],
  ['lags by less than five long election timeouts', { peakBehindMs: 6000, notGainingMs: 6000 }, 5000, null],
])('the fault of a voter that %s', (_, progress, electionTimeoutMs, fault) => {
  expect(peerFault(progress as PeerProgress, electionTimeoutMs)).toBe(fault);
});
