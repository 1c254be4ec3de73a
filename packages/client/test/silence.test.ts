import { describe, expect, it } from 'vitest';
import { CHECK_INTERVAL_MS, Silence, type Verdict } from '../src/connections/silence.js';

interface Silent {
  readonly keepAliveMs?: number;
  readonly timeoutMs?: number;
  readonly waiting?: boolean;
  readonly pendingBytes?: number;
  readonly pendingCalls?: number;
}

/** The time until a verdict, of a side that never says anything again. */
function after(
  verdict: Verdict,
  { keepAliveMs = 5000, timeoutMs = 5000, waiting = false, pendingBytes = 0, pendingCalls = 0 }: Silent,
): number {
  const silence = new Silence(keepAliveMs, timeoutMs);
  silence.check({ bytesRead: 1, pendingBytes, pendingCalls, waiting });
  const intervalMs = Math.min(CHECK_INTERVAL_MS, keepAliveMs);
  for (let ms = intervalMs; ms < 60_000; ms += intervalMs) {
    if (silence.check({ bytesRead: 1, pendingBytes, pendingCalls, waiting }) === verdict) return ms;
  }
  throw new Error(`never ${verdict}`);
}

describe('a server that sends nothing', () => {
  it('is pinged after keepAliveMs, and declared dead after another keepAliveMs', () => {
    expect([after('ping', {}), after('dead', {})]).toEqual([5000, 10_000]);
    expect([after('ping', { keepAliveMs: 30 }), after('dead', { keepAliveMs: 30 })]).toEqual([30, 60]);
  });

  it('is pinged after a second if calls are pending, and declared dead a second later', () => {
    expect([after('ping', { waiting: true }), after('dead', { waiting: true })]).toEqual([1000, 2000]);
  });

  it('gets extra time to receive a large request, up to a limit', () => {
    expect(after('dead', { waiting: true, pendingBytes: 1_500_000 })).toBeGreaterThan(8000);
    expect(after('dead', { waiting: true, pendingBytes: 100_000_000 })).toBe(11_000);
    expect(after('dead', { waiting: true, pendingBytes: 100_000_000, timeoutMs: 40_000 })).toBe(41_000);
  });

  it('gets extra time to read a burst of calls, up to a limit', () => {
    const times = [64, 264, 10_000].map((pendingCalls) => after('dead', { waiting: true, pendingCalls }));
    expect(times).toEqual([2000, 4000, 11_000]);
  });

  it('is alive again with its first byte', () => {
    const silence = new Silence(1000, 5000);
    const verdicts = [1, 1, 1, 1, 2, 2, 2].map((bytesRead) =>
      silence.check({ bytesRead, pendingBytes: 0, pendingCalls: 1, waiting: true }),
    );
    expect(verdicts).toEqual(['alive', 'alive', 'ping', 'alive', 'alive', 'alive', 'ping']);
  });
});
