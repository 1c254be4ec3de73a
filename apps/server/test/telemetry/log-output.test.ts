import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { droppedLogLines, LogOutput } from '../../src/telemetry/log-output.js';

/** A destination that takes `room` bytes, and then fails with `code`. */
function destination(code: string) {
  const place = { room: 0, text: '' };
  const write = (bytes: Uint8Array): number => {
    if (place.room === 0) throw Object.assign(new Error(code), { code });
    const taken = Math.min(place.room, bytes.length);
    place.text += Buffer.from(bytes.subarray(0, taken)).toString();
    place.room -= taken;
    return taken;
  };
  return { place, output: new LogOutput(write, (dropped) => `dropped ${dropped}\n`) };
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it('a reader that pauses gets the newest lines, after one that counts the others', () => {
  const { place, output } = destination('EAGAIN');
  const before = droppedLogLines();
  const line = (number: number): string => `${number}`.padEnd(1023);
  place.room = 1500;
  for (let number = 0; number < 1000; number++) output.write(`${line(number)}\n`);
  place.room = Number.POSITIVE_INFINITY;
  vi.advanceTimersByTime(1000);
  const newest = Array.from({ length: 256 }, (_, place) => line(744 + place));
  expect(place.text.split('\n')).toEqual([line(0), line(1), 'dropped 742', ...newest, '']);
  expect([droppedLogLines() - before, vi.getTimerCount()]).toEqual([742, 0]);
});

it.each(['ENOSPC', 'EPIPE', 'EIO'])('lines that fail with %s are dropped, and none is left in half', (code) => {
  const { place, output } = destination(code);
  place.room = 3;
  for (const line of ['first\n', 'second\n', 'third\n']) output.write(line);
  place.room = Number.POSITIVE_INFINITY;
  output.write('fourth\n');
  expect(place.text).toBe('first\ndropped 2\nfourth\n');
});
