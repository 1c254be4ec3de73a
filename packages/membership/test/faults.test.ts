import { expect, test } from 'vitest';
import { checkPromote, type MemberFault, type MemberView } from '../src/index.js';
import { learner, planned, policy, silentFor, view, voter } from './views.js';

function down(fault: MemberFault, forMs: number): Partial<MemberView> {
  return { ...silentFor(forMs), replication: 'replicate', fault };
}

test.each(['disk-stalled', 'disk-full', 'disk-failed', 'not-acknowledging'] as const)(
  'a voter with the fault %s raises an alarm at once, and is swapped after failoverAfter',
  (fault) => {
    const after = (ms: number) =>
      planned([voter(1), voter(2), voter(3, down(fault, ms)), learner(4)], { activeSize: 3 });
    const alarm = fault === 'not-acknowledging' ? 'stalled' : 'cannot-write';
    expect(after(1000)).toMatchObject({ does: [], alarms: [`raise ${alarm} 3`], full: { slack: 0 } });
    expect(after(15_000).does).toEqual(['swap 3 for 4']);
    expect(after(1000).full.explain.join('\n')).not.toMatch(/n3 \S+ has been unreachable/);
  },
);

test('the alarm is cleared when the member can write again', () => {
  const alarms = [{ alarm: 'cannot-write', memberId: 3 }] as const;
  expect(planned([voter(1), voter(2), voter(3)], {}, { alarms }).alarms).toEqual(['lower cannot-write 3']);
});

test('a leader that cannot write adds no failure tolerance, and is not swapped while it leads', () => {
  const { does, full } = planned([voter(1, { fault: 'disk-stalled' }), voter(2), voter(3), learner(4)], {
    activeSize: 3,
  });
  expect([does, full.slack]).toEqual([[], 0]);
  expect(full.explain).toContain('n1 (0000000000000001) cannot write: its disk hangs');
});

test('a majority with full disks is replaced, one with hung disks cannot be', () => {
  const two = (fault: MemberFault) =>
    planned([voter(1), voter(2, down(fault, 20_000)), voter(3, down(fault, 15_000)), learner(4)], { activeSize: 3 });
  expect(two('disk-full')).toMatchObject({ does: ['swap 2 for 4'], full: { slack: -1 } });
  expect(two('disk-stalled').does).toEqual([]);
  expect(two('disk-stalled').full.explain).toContain('hold: the voters that answer and can write are not a quorum');
});

test.each([3, 'auto'] as const)('a voter with the fault vote-lost is removed, with activeSize %s', (activeSize) => {
  const after = (ms: number) => planned([voter(1), voter(2), voter(3, down('vote-lost', ms))], { activeSize });
  expect(after(1000)).toMatchObject({ does: [], alarms: ['raise vote-lost 3'] });
  expect(after(15_000).does).toEqual(['remove 3 lost']);
});

test('a learner with a fault is not promoted, and the refusal names the fault', () => {
  const check = checkPromote(view([voter(1), learner(2, down('disk-full', 1000))]), 2, policy());
  expect(check).toMatchObject({ ok: false, text: expect.stringContaining('its disk is full') });
});
