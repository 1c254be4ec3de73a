import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { KeepAlive } from '../src/http2/keep-alive.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('a silent client is pinged one interval after its last input, and disconnected if it does not answer', () => {
  const connection = { alive: true, ping: vi.fn(), fail: vi.fn() };
  const options = { keepAliveMinTimeMs: 0, keepAliveIntervalMs: 3000, keepAliveTimeoutMs: 20_000 };
  const keepAlive = new KeepAlive(connection as never, options);
  for (const pings of [0, 1]) {
    connection.alive = true;
    vi.advanceTimersByTime(2999);
    expect(connection.ping).toHaveBeenCalledTimes(pings);
    vi.advanceTimersByTime(301);
    expect(connection.ping).toHaveBeenCalledTimes(pings + 1);
  }
  vi.advanceTimersByTime(19_999);
  expect(connection.fail).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2);
  expect(connection.fail).toHaveBeenCalledOnce();
  keepAlive.stop();
});
