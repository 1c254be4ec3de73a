import { EventEmitter } from 'node:events';
import type { Policy } from '@understudy/membership';
import { afterEach, expect, it, vi } from 'vitest';
import type { LocalMember } from '../src/member/local-member.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { StandbyAdmission } from '../src/registry/standby-admission.js';
import { MemberTable } from '../src/tables/member-table.js';
import { StandbyTable } from '../src/tables/standby-table.js';

afterEach(() => void vi.restoreAllMocks());

it('a leader that loses ticks in pauses still believes the machine of a silent member', () => {
  const members = new MemberTable();
  members.put(newMemberRecord({ id: 2, name: 'n2', peerUrls: ['http://n2:2380'], directoryId: 'lost' }));
  let answeredMs = 300;
  const node = Object.assign(new EventEmitter(), { status: () => ({ peers: [{ id: 2, answeredMs }] }) });
  const state = { members, standbys: new StandbyTable() };
  const member = { node, state, config: { heartbeatIntervalMs: 100 } } as unknown as LocalMember;
  const admission = new StandbyAdmission(
    member,
    () => ({ activeSize: 3, paused: false, standbySyncIntervalMs: 5000 }) as Policy,
    () => undefined,
  );
  const report = {
    ...{ registration: '00000000000000aa', name: 'n2', peerUrls: ['http://n2:2380'], clientUrls: [] },
    ...{ zone: '', standbyOnly: false, protocol: { min: 1, max: 5 } },
  };
  for (let pause = 0; pause < 50; pause += 1) {
    vi.spyOn(performance, 'now').mockReturnValue(pause * 500);
    expect(admission.validate(report, 'nothing')).toMatchObject({
      text: expect.stringContaining('leader does by itself'),
    });
    node.emit('tick');
    answeredMs += 100;
  }
  expect([...admission.lostMembers()]).toEqual([2]);
});
