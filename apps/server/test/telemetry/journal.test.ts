import { fstatSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { isJournal, withPriority } from '../../src/telemetry/journal.js';

afterEach(() => void vi.unstubAllEnvs());

test('an output is the journal only if it is the stream that systemd names', () => {
  const { dev, ino } = fstatSync(2, { bigint: true });
  vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino}`);
  expect(['stderr', 'understudy.log'].map(isJournal)).toEqual([true, false]);
  // A service has started the server, and reads its output.
  vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino + 1n}`);
  expect(isJournal('stderr')).toBe(false);
});

test('every line of a stack has the priority of its error', () => {
  expect(withPriority('error', 'failed\n    at start\n')).toBe('<3>failed\n<3>    at start\n');
});
