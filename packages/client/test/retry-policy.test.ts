import { etcdErrors, StatusCode } from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { classifyServerError, classifyWithToken, outcomeFor, shouldRetry } from '../src/contracts/retry-policy.js';

const LOST_BEFORE_SENDING = { outcome: 'not-applied', transient: true, hint: 'none' } as const;
const LOST_AFTER_SENDING = { outcome: 'unknown', transient: true, hint: 'none' } as const;

describe('shouldRetry', () => {
  it('retries a write that was never sent', () => {
    expect(shouldRetry('write', 'safe', LOST_BEFORE_SENDING)).toBe(true);
  });

  it('retries a write that may have been applied only with at-least-once', () => {
    expect(shouldRetry('write', 'safe', LOST_AFTER_SENDING)).toBe(false);
    expect(shouldRetry('write', 'at-least-once', LOST_AFTER_SENDING)).toBe(true);
  });

  it('retries reads and idempotent calls after any transient failure', () => {
    for (const kind of ['read', 'idempotent'] as const) {
      expect(shouldRetry(kind, 'safe', LOST_AFTER_SENDING)).toBe(true);
      expect(shouldRetry(kind, 'safe', classifyServerError(etcdErrors.timeout))).toBe(true);
    }
  });

  it('retries a write that a member without a leader refused', () => {
    expect(shouldRetry('write', 'safe', classifyServerError(etcdErrors.noLeader))).toBe(true);
    expect(shouldRetry('write', 'safe', classifyServerError(etcdErrors.notLeader))).toBe(true);
  });

  it('does not retry a write that timed out at the server', () => {
    expect(shouldRetry('write', 'safe', classifyServerError(etcdErrors.timeout))).toBe(false);
    expect(shouldRetry('write', 'safe', classifyServerError(etcdErrors.leaderChanged))).toBe(false);
  });

  it('retries neither permanent errors nor those that only an operator can fix', () => {
    for (const status of [
      etcdErrors.compacted,
      etcdErrors.leaseNotFound,
      etcdErrors.learnerNotReady,
      etcdErrors.unhealthy,
    ]) {
      expect(shouldRetry('read', 'at-least-once', classifyServerError(status))).toBe(false);
    }
  });

  it('retries nothing in the mode never', () => {
    expect(shouldRetry('read', 'never', LOST_BEFORE_SENDING)).toBe(false);
  });
});

describe('classifyServerError', () => {
  it('derives a hint about the member from the error', () => {
    expect(classifyServerError(etcdErrors.noLeader).hint).toBe('leader-lost');
    expect(classifyServerError(etcdErrors.notSupportedForLearner).hint).toBe('not-a-voter');
    expect(classifyServerError(etcdErrors.tooManyRequests).hint).toBe('overloaded');
    expect(classifyServerError(etcdErrors.invalidAuthToken).hint).toBe('bad-token');
  });

  it('treats a refused token as transient only if it can be renewed', () => {
    for (const status of [etcdErrors.invalidAuthToken, etcdErrors.authOldRevision, etcdErrors.userEmpty]) {
      expect(classifyWithToken(status, true)).toMatchObject({ transient: true, hint: 'bad-token' });
      expect(classifyWithToken(status, false)).toMatchObject({ transient: false, hint: 'none' });
    }
    expect(classifyWithToken(etcdErrors.noLeader, false)).toEqual(classifyServerError(etcdErrors.noLeader));
  });

  it('uses the flags of an error with an unknown text', () => {
    const unknown = {
      code: StatusCode.UNAVAILABLE,
      text: 'draining',
      retryable: true,
      outcome: 'not-applied',
    } as const;
    expect(classifyServerError(unknown)).toEqual({ outcome: 'not-applied', transient: true, hint: 'none' });
    expect(classifyServerError({ ...unknown, retryable: false }).transient).toBe(false);
  });
});

describe('outcomeFor', () => {
  it('is never unknown for a read', () => {
    expect(outcomeFor('read', 'unknown')).toBe('not-applied');
    expect(outcomeFor('write', 'unknown')).toBe('unknown');
  });
});
