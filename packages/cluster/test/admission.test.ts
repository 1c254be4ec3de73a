import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { PeerHello, RefusalReason } from '@understudy/transport-ws';
import { describe, expect, it } from 'vitest';
import { type AdmittingMember, admit } from '../src/peers/admission.js';
import { rejectionByPeer, rejectionByState } from '../src/peers/rejection.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { MemberTable } from '../src/tables/member-table.js';

const NO_INCARNATION = { lifeId: 0, openedTerm: 0, openedIndex: 0, recovering: false, voteLost: false };

/** Member 1, which has applied 10 entries: 1 and 2 are members, 3 was removed. */
function member(change: Partial<AdmittingMember> = {}): AdmittingMember {
  const members = new MemberTable();
  for (const id of [1, 2, 3])
    members.put(newMemberRecord({ id, peerUrls: [`http://m${id}:1`], directoryId: `d${id}` }));
  members.remove(3);
  const confState = { ...EMPTY_CONF_STATE, voters: [1, 2] };
  return {
    plan: { memberId: 1, contacts: [] },
    state: { members, confState, applied: { index: 10 }, durable: { index: 8 } },
    configIndex: 8,
    witness: { admits: () => true },
    leader: 2,
    ...change,
  };
}

function hello(memberId: number, configIndex: number | undefined, directoryId = `d${memberId}`): PeerHello {
  const stream = { stream: 'control', protocol: 1, dialledBy: 'peer' } as const;
  return { memberId, configIndex, directoryId, bootCount: 1, life: NO_INCARNATION, ...stream };
}

const UNKNOWN = { ok: false, reason: 'unknown-member' };

describe('a stream', () => {
  it('is granted to members, and refused to a caller that was removed, has another directory or is rolled back', () => {
    expect(admit(member(), hello(2, 0))).toEqual({ ok: true });
    expect(admit(member(), hello(3, 99))).toEqual({ ok: false, reason: 'removed' });
    expect(admit(member(), hello(2, 99, 'other'))).toEqual({ ok: false, reason: 'wiped' });
    const suspicious = member({ witness: { admits: () => false } });
    for (const id of [2, 4]) expect(admit(suspicious, hello(id, 99))).toEqual({ ok: false, reason: 'rolled-back' });
  });

  it('from a member that has never started is refused while authentication is required, unless the receiver is new too', () => {
    const guarded = member({ requiresAuthentication: true });
    const forget = (id: number): void =>
      (guarded.state.members as MemberTable).put(newMemberRecord({ id, peerUrls: [`http://m${id}:1`] }));
    forget(2);
    expect(admit(guarded, hello(2, 0))).toEqual({ ok: false, reason: 'busy' });
    // As after a restore.
    forget(1);
    expect(admit(guarded, hello(2, 0))).toEqual({ ok: true });
  });

  it('is refused with `removed` only by members that stay and have the removal on disk', () => {
    const busy = { ok: false, reason: 'busy' };
    expect(admit(member({ configIndex: 9 }), hello(3, 0))).toEqual(busy);
    expect(admit(member({ plan: { memberId: 3, contacts: [] } }), hello(3, 0))).toEqual(busy);
    expect(admit(member(), hello(3, 0))).toEqual({ ok: false, reason: 'removed' });
  });

  it('is granted to an unknown caller only if its configuration is later than what this member has applied', () => {
    expect(admit(member(), hello(4, 10))).toEqual(UNKNOWN);
    expect(admit(member(), hello(4, 11))).toEqual({ ok: true, guest: true });
  });

  it('is granted to an unknown caller that sends no configuration index only while this member has no leader', () => {
    expect(admit(member(), hello(4, undefined))).toEqual(UNKNOWN);
    expect(admit(member({ leader: 0 }), hello(4, undefined))).toEqual({ ok: true, guest: true });
  });
});

describe('a member is rejected', () => {
  it('if another one refuses it for a permanent reason', () => {
    const rejection = (reason: RefusalReason, by: 'peer' | 'us' = 'peer') =>
      rejectionByPeer({ peer: 2, reason, by, configIndex: 0 });
    expect([rejection('removed'), rejection('wiped'), rejection('rolled-back')]).toEqual([
      'removed',
      'other-directory',
      'rolled-back',
    ]);
    expect([rejection('unknown-member'), rejection('busy'), rejection('removed', 'us')]).toEqual([null, null, null]);
  });

  it('if its own state has it removed, or has a later incarnation of its directory', () => {
    const { state } = member();
    const life = { bootCount: 4, lifeId: 7 };
    expect([1, 3].map((id) => rejectionByState(id, life, state))).toEqual([null, 'leaving']);
    const members = new MemberTable();
    const published = (bootCount: number, lifeId: number) => {
      members.put(newMemberRecord({ id: 1, peerUrls: [], life: { bootCount, lifeId } }));
      return rejectionByState(1, life, { ...state, members });
    };
    expect([published(4, 7), published(3, 8), published(4, 8)]).toEqual([null, null, 'rolled-back']);
  });
});
