import pino from 'pino';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { AbuseLog } from '../src/calls/abuse-log.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

it('at most one line a second is logged about disconnected clients, with the number of the others', () => {
  const said: { client: string; reason: string; othersBefore?: number }[] = [];
  const abuseLog = new AbuseLog(pino({}, { write: (line: string) => void said.push(JSON.parse(line)) }));
  for (const client of ['a', 'b', 'c']) abuseLog.log(client, 'too_many_pings');
  vi.advanceTimersByTime(1000);
  abuseLog.log('d', 'more than the window');
  expect(said.map(({ client, reason, othersBefore }) => [client, reason, othersBefore])).toEqual([
    ['a', 'too_many_pings', undefined],
    ['d', 'more than the window', 2],
  ]);
});
