import { EventEmitter } from 'node:events';
import type { PeerHello } from '@understudy/transport-ws';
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
  ['an early build of 0.1.0', hello(5, 2), undefined, true],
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

describe('a member that learns that a connected peer runs 0.1.0', () => {
  function meet(own: ProtocolRange) {
    const state = Object.assign(new EventEmitter(), { members: new MemberTable() });
    state.members.put(record(1, own, 1));
    state.members.put(record(2, FIRST_SERVER, 1));
    const effects: string[] = [];
    const guard = new FirstReleaseGuard({
      state,
      logger: { warn: () => effects.push('warned') },
      disconnect: (id) => effects.push(`disconnected ${id}`),
      onUpgradeRefused: () => effects.push('stopped'),
    });
    expect(guard.admits(hello(6, 2))).toBe(true);
    state.members.put(record(2, FIRST_SERVER, 2));
    state.emit('members');
    return { guard, effects };
  }

  it('stops if no member has joined with this release', () => {
    expect(meet(FIRST_SERVER).effects).toEqual(['stopped', 'disconnected 2']);
  });

  it('otherwise refuses that peer until it is upgraded, and says so once', () => {
    const { guard, effects } = meet(UPGRADED);
    expect(guard.admits(hello(6, 2))).toBe(false);
    expect(effects).toEqual(['warned', 'disconnected 2']);
    expect([...guard.refused]).toEqual([2]);
    expect(guard.admits(hello(7, 3))).toBe(true);
    expect([...guard.refused]).toEqual([]);
  });
});
