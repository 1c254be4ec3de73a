import { expect, test } from 'vitest';
import { type Probe, type SeenMember, StopEvidence } from '../../src/migrate/stop-evidence.js';

const DOWN: Probe = { is: 'down' };
const SILENT: Probe = { is: 'unknown', why: 'timeout' };
const ANSWERS: Probe = { is: 'answering' };

function evidenceOf(member: Partial<SeenMember> = {}, assumedStopped: string[] = []): StopEvidence {
  const seen = { name: 'e1', clientUrls: ['client'], peerUrls: ['peer'], hasAnswered: true, ...member };
  return new StopEvidence([seen], { assumedStopped, downForMs: 15_000 });
}

/** Probes once a second, and returns the second in which the target may open. */
function opensAt(evidence: StopEvidence, [from, to]: [number, number], client = DOWN, peer = DOWN): number | null {
  const probes = new Map(Object.entries({ client, peer }));
  for (let at = from; at <= to; at++) if (evidence.observe(probes, at * 1000, at * 1000).length === 0) return at;
  return null;
}

test('a restart of etcd starts the wait again', () => {
  const evidence = evidenceOf();
  expect([opensAt(evidence, [0, 10]), opensAt(evidence, [11, 11], ANSWERS), opensAt(evidence, [12, 99])]).toEqual([
    null,
    null,
    27,
  ]);
});

test('the time in which ctl was paused does not count', () => {
  const evidence = evidenceOf();
  expect([opensAt(evidence, [0, 1]), opensAt(evidence, [60, 99])]).toEqual([null, 75]);
});

test.each([
  ['a client address that was never reached', { clientUrls: [] }, DOWN, DOWN],
  ['a peer address that was never reached', { peerUrls: [] }, DOWN, DOWN],
  ['a timeout at the client address', {}, SILENT, DOWN],
  ['a timeout at the peer address', {}, DOWN, SILENT],
])('%s needs a confirmation', (_what, member, client, peer) => {
  const evidence = evidenceOf(member);
  expect(opensAt(evidence, [0, 99], client, peer)).toBeNull();
  evidence.confirm(100_000);
  expect(opensAt(evidence, [100, 199], client, peer)).toBe(101);
});

test('an open peer port vetoes a confirmation', () => {
  const evidence = evidenceOf();
  evidence.confirm(0);
  expect(opensAt(evidence, [0, 99], DOWN, { is: 'listening' })).toBeNull();
});

test('a confirmation that etcd has contradicted does not count when the tunnel closes later', () => {
  const evidence = evidenceOf({ clientUrls: [], peerUrls: [] });
  evidence.confirm(0);
  expect([opensAt(evidence, [0, 3], ANSWERS), opensAt(evidence, [4, 99])]).toEqual([null, null]);
});

test.each([
  [false, 1],
  [true, 15],
])('a member that is assumed stopped (has answered: %s) counts after %i s', (hasAnswered, seconds) => {
  expect(opensAt(evidenceOf({ hasAnswered }, ['e1']), [0, 99], SILENT, SILENT)).toBe(seconds);
});
