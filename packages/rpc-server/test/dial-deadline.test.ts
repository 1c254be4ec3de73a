import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { dialDeadline } from '../src/index.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function slowDial() {
  const onTimeout = vi.fn();
  const deadline = dialDeadline(100, onTimeout, (_host, _options, done) => {
    setTimeout(done, 500, null, '127.0.0.1', 4);
  });
  return { deadline, onTimeout };
}

test.for([
  [100, 'an address'],
  [600, 'a name'],
] as const)('a dial ends after %i ms with %s', ([ms, host]) => {
  const { deadline, onTimeout } = slowDial();
  if (host === 'a name') deadline.lookup('peer.test', {}, () => {});
  vi.advanceTimersByTime(ms - 1);
  expect(onTimeout).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(onTimeout).toHaveBeenCalledOnce();
});

test('a dial that is given up during the look-up has no timeout', () => {
  const { deadline, onTimeout } = slowDial();
  deadline.lookup('peer.test', {}, () => {});
  deadline.cancel();
  vi.runAllTimers();
  expect(onTimeout).not.toHaveBeenCalled();
});
