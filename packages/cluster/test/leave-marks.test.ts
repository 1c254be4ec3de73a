import { expect, it } from 'vitest';
import { newMemberRecord } from '../src/records/member-record.js';
import { AutomationTable } from '../src/tables/automation-table.js';
import { MemberTable } from '../src/tables/member-table.js';
import { StandbyTable } from '../src/tables/standby-table.js';

const MARK = { bootCount: 2, sinceMs: 1_000, untilMs: 31_000, stops: true };
const RECORD = newMemberRecord({ id: 7, peerUrls: ['http://a:2380'], registration: '00000000000000a1' });

function withMember(): MemberTable {
  const members = new MemberTable();
  members.put(RECORD);
  return members;
}

function reopened(ladder: AutomationTable): AutomationTable {
  const again = new AutomationTable();
  for (const write of ladder.takeWrites()) if (write.type === 'put') again.load(write);
  return again;
}

it('the request to leave is stored for members only, until it is cleared or the member is gone', () => {
  const ladder = new AutomationTable();
  expect(ladder.setLeave({ id: 8, mark: MARK }, withMember())).toEqual({ ok: false, reason: 'unknown-member' });
  ladder.setLeave({ id: 7, mark: MARK }, withMember());
  expect(reopened(ladder).leaveOf(7)).toEqual(MARK);
  ladder.setLeave({ id: 7, mark: null }, withMember());
  expect(ladder.leaveOf(7)).toBeUndefined();
  ladder.setLeave({ id: 7, mark: MARK }, withMember());
  ladder.membersChanged(new MemberTable());
  expect(reopened(ladder).leaveOf(7)).toBeUndefined();
});

it.each([
  [false, 1],
  [true, 0],
])('a learner that is removed as unwanted (%s) has %i failed activations', (unwanted, failedActivations) => {
  const standbys = new StandbyTable();
  standbys.memberRemoved(RECORD, false, unwanted);
  const { registration, peerUrls } = RECORD;
  const report = { registration, peerUrls, name: 'a', clientUrls: [], zone: '', standbyOnly: false };
  standbys.register({ standbys: [{ ...report, protocol: { min: 1, max: 1 } }] }, new MemberTable());
  expect(standbys.get(registration)).toMatchObject({ failedActivations, drained: false });
});
