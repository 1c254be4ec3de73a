import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type DialEnd, dialStaggered } from '../src/proxy/staggered-dial.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Dials the hosts a, b and c. A destroyed dial reports a failure, as a socket does. */
function dialThree(): { events: string[]; end(host: string): DialEnd; destroy(): unknown } {
  const events: string[] = [];
  const ends = new Map<string, DialEnd>();
  const { destroy } = dialStaggered(
    ['a', 'b', 'c'].map((host) => new URL(`http://${host}`)),
    ({ host }, end) => {
      events.push(`dial ${host}`);
      ends.set(host, end);
      return {
        destroy() {
          events.push(`destroy ${host}`);
          end.failed();
        },
      };
    },
    () => events.push('none'),
  );
  return { events, end: (host) => ends.get(host) as DialEnd, destroy };
}

it('dials no other member if the first answers within half a second', () => {
  const { events, end } = dialThree();
  vi.advanceTimersByTime(499);
  end('a').answered();
  vi.runAllTimers();
  expect(events).toEqual(['dial a']);
});

it('dials the next member every half second, and keeps only the one that answers', () => {
  const { events, end } = dialThree();
  vi.advanceTimersByTime(1000);
  end('b').answered();
  expect(events).toEqual(['dial a', 'dial b', 'dial c', 'destroy a', 'destroy c']);
});

it('dials the next member at once after a failure, and gives up when the last open dial has failed', () => {
  const { events, end } = dialThree();
  vi.advanceTimersByTime(500);
  end('b').failed();
  end('c').failed();
  expect(events).toEqual(['dial a', 'dial b', 'dial c']);
  end('a').failed();
  vi.runAllTimers();
  expect(events.slice(3)).toEqual(['none']);
});

it('ends its dials and begins no more if it is destroyed', () => {
  const { events, destroy } = dialThree();
  vi.advanceTimersByTime(500);
  destroy();
  vi.runAllTimers();
  expect(events).toEqual(['dial a', 'dial b', 'destroy a', 'destroy b']);
});
