import { EventEmitter } from 'node:events';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { PeerDetails, PeerHello } from '@understudy/transport-ws';
import { describe, expect, it } from 'vitest';
import { FirstReleaseGuard } from '../src/member/first-release-guard.js';
import { memberRunsFirstRelease } from '../src/peers/first-release.js';
import { newMemberRecord, type ProtocolRange } from '../src/records/member-record.js';
import { validateReport } from '../src/registry/standby-report.js';
import { MemberTable } from '../src/tables/member-table.js';
import { standbyReport } from './fixtures.js';

/** What the members of each release publish. */
const FIRST_SERVER = { min: 1, max: 6, api: '3.7.4' };
const FIRST_REPLICA = { min: 1, max: 6, app: { version: 0 } };
const LAST_SERVER = { ...FIRST_SERVER, release: '0.2.0' };
const LAST_REPLICA = { min: 1, max: 6, app: { version: 0, fields: { unlogged: [], dropped: [] } } };
const UPGRADED = { min: 1, max: 7 };

function hello(protocol: number, lifeId: number): PeerHello {
  const life = { lifeId, openedTerm: 1, openedIndex: 1, recovering: false, voteLost: false };
  return { memberId: 2, directoryId: 'd', bootCount: lifeId, life, protocol, stream: 'control', dialledBy: 'peer' };
}

function record(id: number, protocol: ProtocolRange | null, lifeId: number) {
  return newMemberRecord({ id, peerUrls: [`http://m${id}:1`], protocol, life: { bootCount: lifeId, lifeId } });
}

it.each([
  ['a server of 0.1.0', hello(6, 1), record(2, FIRST_SERVER, 1), true],
  ['a replica of 0.1.0', hello(6, 1), record(2, FIRST_REPLICA, 1), true],
  ['a server of 0.2.0', hello(6, 1), record(2, LAST_SERVER, 1), false],
  ['a replica of 0.2.0', hello(6, 1), record(2, LAST_REPLICA, 1), false],
  ['a member whose record is from an earlier start', hello(6, 2), record(2, FIRST_SERVER, 1), false],
  ['a member that has published nothing', hello(6, 1), record(2, null, 1), false],
  ['a member of this release', hello(7, 1), record(2, UPGRADED, 1), false],
])('the release of %s is told from its handshake and its record', (_what, said, published, isFirst) => {
  expect(memberRunsFirstRelease(said, published)).toBe(isFirst);
});

it.each([
  ['a server of 0.1.0', { clientUrls: ['http://s:2379'] }, false],
  ['a server of 0.2.0', { clientUrls: ['http://s:2379'], release: '0.2.0' }, true],
  ['a replica', {}, true],
])('the report of %s decides whether it may stand by', (_what, report, ok) => {
  expect(validateReport(standbyReport({ maxProtocol: 6, ...report }), 12, null)).toMatchObject({ ok });
});

describe('a member that meets 0.1.0', () => {
  /** Member 1, which is connected to the second incarnation of member 2. */
  function start(own: ProtocolRange, voters = [1, 2, 3]) {
    const confState = { ...EMPTY_CONF_STATE, voters };
    const state = Object.assign(new EventEmitter(), { members: new MemberTable(), confState });
    for (const id of voters) state.members.put(record(id, id === 1 ? own : FIRST_SERVER, 1));
    const effects: string[] = [];
    const transport = {
      peerDetails: (id: number) => (id === 2 ? ({ control: { hello: hello(6, 2) } } as PeerDetails) : null),
      disconnect: (id: number) => void effects.push(`disconnected ${id}`),
    };
    const guard = new FirstReleaseGuard({
      state,
      logger: { warn: () => effects.push('warned') },
      transport: () => transport,
      stopMember: () => effects.push('stopped'),
    });
    expect(guard.admits(hello(6, 2))).toBe(true);
    const publishOther = (): void => {
      state.members.put(record(2, FIRST_SERVER, 2));
      state.emit('members');
    };
    return { guard, effects, publishOther };
  }

  it.each([
    ['no member has joined with this release', FIRST_SERVER, [1, 2, 3]],
    ['the other voters are no quorum', UPGRADED, [1, 2]],
  ])('stops if %s', (_why, own, voters) => {
    const { effects, publishOther } = start(own, voters);
    publishOther();
    expect(effects).toEqual(['stopped', 'disconnected 2']);
  });

  it('otherwise refuses that peer until it is upgraded, and says so once', () => {
    const { guard, effects, publishOther } = start(UPGRADED);
    publishOther();
    expect(guard.admits(hello(6, 2))).toBe(false);
    expect(effects).toEqual(['warned', 'disconnected 2']);
    expect([...guard.refused]).toEqual([2]);
    expect(guard.admits(hello(7, 3))).toBe(true);
    expect([...guard.refused]).toEqual([]);
  });

  it.each([
    ['an early build', 3, 5, [3]],
    ['a later release', 3, 9, []],
    ['a stranger', 4, 5, []],
  ])('judges %s that has no protocol in common with it', (_what, peer, protocolMax, refused) => {
    const { guard } = start(UPGRADED);
    guard.noteRefusal({ peer, reason: 'protocol-range', by: 'peer', configIndex: 0, protocolMax });
    expect([...guard.refused]).toEqual(refused);
  });
});
