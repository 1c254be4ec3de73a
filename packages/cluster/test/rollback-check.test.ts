import type { LifeClaim, PeerHello } from '@understudy/transport-ws';
import { describe, expect, it } from 'vitest';
import type { Acknowledged } from '../src/identity/identity.js';
import { findRollbackInReports } from '../src/peers/incarnation.js';
import { findRollback, IncarnationHistory } from '../src/peers/incarnation-history.js';
import { formatId } from '../src/records/member-id.js';
import type { Incarnation } from '../src/records/member-record.js';
import type { ClusterReport } from '../src/records/member-view.js';
import type { Logger } from '../src/runtime/logger.js';

type Claim = LifeClaim & { readonly bootCount: number };

const warnings: unknown[] = [];
const logger = { warn: (fields: unknown) => void warnings.push(fields) } as Pick<Logger, 'warn'>;

const OPENED: Claim = {
  bootCount: 5,
  lifeId: 50,
  openedTerm: 7,
  openedIndex: 100,
  recovering: false,
  voteLost: false,
};

function forgotten(claim: Partial<Claim>, incarnation: Incarnation | null, acknowledged: Acknowledged | null = null) {
  return findRollback({ ...OPENED, ...claim }, { incarnation, acknowledged });
}

describe('by its boot count, a data directory', () => {
  it.each([
    ['is not rolled back if no incarnation was seen', null, false],
    ['is not rolled back if the previous incarnation was seen', { bootCount: 4, lifeId: 40 }, false],
    ['is not rolled back if this incarnation was seen', { bootCount: 5, lifeId: 50 }, false],
    ['is rolled back if another incarnation had the same count', { bootCount: 5, lifeId: 51 }, true],
    ['is rolled back if an incarnation had a higher count', { bootCount: 6, lifeId: 60 }, true],
    ['is accepted with the same count if the other incarnation has no id', { bootCount: 5, lifeId: 0 }, false],
  ] as const)('%s', (_, incarnation, expected) => {
    expect(forgotten({}, incarnation) !== null).toBe(expected);
  });

  it('is not checked once its member has lost its vote', () => {
    expect(forgotten({ voteLost: true }, { bootCount: 9, lifeId: 90 })).toBeNull();
  });
});

describe('by what its member acknowledged to the leader, a data directory', () => {
  it.each([
    ['is not rolled back if its log has all of it', {}, { term: 7, match: 100, commit: 90 }, false],
    ['is rolled back if its log has less', {}, { term: 7, match: 101, commit: 90 }, true],
    ['is rolled back if its log has a lower term', {}, { term: 8, match: 3, commit: 90 }, true],
    [
      'is not rolled back if a later leader may have truncated uncommitted entries',
      {},
      { term: 6, match: 120, commit: 100 },
      false,
    ],
    ['is rolled back if a committed entry is missing', {}, { term: 6, match: 120, commit: 101 }, true],
    [
      'is not rolled back if it recovers, and knows which entries it lost',
      { recovering: true },
      { term: 7, match: 101, commit: 101 },
      false,
    ],
    ['is rolled back if it recovers with a lower term', { recovering: true }, { term: 8, match: 1, commit: 1 }, true],
  ] as const)('%s', (_, claim, acknowledged, expected) => {
    expect(forgotten(claim, null, acknowledged) !== null).toBe(expected);
  });
});

function hello(claim: Partial<Claim>, directoryId = 'd'): PeerHello {
  const { bootCount, ...life } = { ...OPENED, ...claim };
  return { memberId: 2, directoryId, bootCount, life, stream: 'control', protocol: 1, dialledBy: 'peer' };
}

describe('the history of incarnations', () => {
  const witness = (acknowledged: Acknowledged | null = null, published: Incarnation | null = null) =>
    new IncarnationHistory({ acknowledged: () => acknowledged, published: () => published, logger });

  it('does not count against an incarnation what it acknowledged itself', () => {
    const leader = witness({ term: 7, match: 300, commit: 300 });
    leader.greeted(hello({}));
    expect(leader.judge(hello({}))).toBeNull();
    expect(leader.judge(hello({ bootCount: 6, lifeId: 60 }))).toMatch(/up to index 300.*opened with 100/);
    expect(leader.judge(hello({ bootCount: 6, lifeId: 60, openedIndex: 300 }))).toBeNull();
  });

  it('keeps what an incarnation acknowledged until the next one is admitted, even after a change of leader', () => {
    let acknowledged: Acknowledged | null = { term: 7, match: 300, commit: 250 };
    const peer = new IncarnationHistory({ acknowledged: () => acknowledged, published: () => null, logger });
    peer.greeted(hello({}));
    peer.parted(hello({}));
    acknowledged = null;
    peer.parted(hello({}));
    expect(peer.judge(hello({}))).toBeNull();
    expect(peer.judge(hello({ bootCount: 6, lifeId: 60, openedIndex: 299 }))).toMatch(/up to index 300/);
    expect(peer.judge(hello({ bootCount: 6, lifeId: 60, openedTerm: 8, openedIndex: 250 }))).toBeNull();
    expect(peer.judge(hello({ bootCount: 6, lifeId: 60, openedTerm: 8, openedIndex: 249 }))).toMatch(/up to index 250/);
    peer.greeted(hello({ bootCount: 6, lifeId: 60, openedIndex: 300 }));
    expect(peer.judge(hello({ bootCount: 7, lifeId: 70, openedIndex: 260, openedTerm: 9 }))).toBeNull();
  });

  it('keeps the highest incarnation, also after a lower one was admitted', () => {
    const peer = witness();
    peer.greeted(hello({ bootCount: 9, lifeId: 90 }));
    peer.greeted(hello({ bootCount: 5, voteLost: true }));
    expect(peer.judge(hello({ bootCount: 8, lifeId: 80 }))).toMatch(/8 times.*the 9th/);
  });

  it('does not count against another data directory', () => {
    const peer = witness();
    peer.greeted(hello({ bootCount: 9, lifeId: 90 }));
    expect(peer.judge(hello({ bootCount: 1, lifeId: 1 }, 'new'))).toBeNull();
  });

  it('does not contain an incarnation that was refused', () => {
    const peer = witness(null, { bootCount: 5, lifeId: 50 });
    expect(peer.judge(hello({ bootCount: 6, lifeId: 61 }))).toBeNull();
    expect(peer.judge(hello({}))).toBeNull();
  });

  it('logs which member is refused, and why', () => {
    warnings.length = 0;
    const peer = witness(null, { bootCount: 6, lifeId: 60 });
    expect([peer.admits(hello({ bootCount: 7, lifeId: 70 })), peer.admits(hello({}))]).toEqual([true, false]);
    expect(warnings).toEqual([{ member: formatId(2), forgotten: expect.stringContaining('the 6th') }]);
  });

  it('uses the published incarnation if there was no handshake', () => {
    expect(witness(null, { bootCount: 6, lifeId: 60 }).judge(hello({}))).toMatch(/the 6th/);
  });
});

describe('before a member starts, the reports of others', () => {
  const identity = { memberId: 2, clusterId: 1, directoryId: 'd', bootCount: 5 };
  const report = (life: Incarnation | null, directoryId = 'd', clusterId = 1): ClusterReport => ({
    clusterId: formatId(clusterId),
    members: [
      {
        id: formatId(2),
        name: 'n2',
        peerUrls: [],
        clientUrls: [],
        isLearner: false,
        directoryId,
        registration: '',
        life,
      },
    ],
    leaderId: '',
    appliedIndex: 0,
  });

  it('show a rollback if any has an incarnation with the same boot count or a higher one', () => {
    expect(findRollbackInReports(identity, [report(null), report({ bootCount: 5, lifeId: 1 })])).toMatch(/5 times/);
    expect(findRollbackInReports(identity, [report({ bootCount: 4, lifeId: 1 })])).toBeNull();
    expect(findRollbackInReports(identity, [])).toBeNull();
  });

  it('do not count if they are about another directory, or from another cluster', () => {
    expect(findRollbackInReports(identity, [report({ bootCount: 9, lifeId: 1 }, 'other')])).toBeNull();
    expect(findRollbackInReports(identity, [report({ bootCount: 9, lifeId: 1 }, 'd', 7)])).toBeNull();
  });
});
