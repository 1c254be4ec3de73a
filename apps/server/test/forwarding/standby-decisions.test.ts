import type { ClusterReport, MemberView } from '@understudy/cluster/internal/tables';
import { describe, expect, it } from 'vitest';
import { clientTargets } from '../../src/forwarding/client-target.js';

function member(number: number, more: Partial<MemberView> = {}): MemberView {
  return {
    id: `000000000000000${number}`,
    name: `n${number}`,
    peerUrls: [`http://n${number}:2380`],
    clientUrls: [`http://n${number}:2379`],
    isLearner: false,
    directoryId: `d${number}`,
    registration: '',
    ...more,
  };
}

function cluster(members: readonly MemberView[], leader = 0): ClusterReport {
  const leaderId = leader === 0 ? '' : `000000000000000${leader}`;
  return { clusterId: '000000000000000c', members, leaderId, appliedIndex: 9 };
}

describe('a standby sends clients', () => {
  it('to the leader first, then to other voters; never to a learner or to itself', () => {
    const members = [member(1), member(2, { isLearner: true }), member(3), member(4)];
    const urls = (...numbers: number[]) => numbers.map((number) => `http://n${number}:2379`);
    expect(clientTargets(cluster(members, 3), [])).toEqual(urls(3, 1, 4));
    expect(clientTargets(cluster(members, 3), urls(3))).toEqual(urls(1, 4));
    expect(clientTargets(cluster(members), [])).toEqual(urls(1, 3, 4));
    expect(clientTargets(cluster(members, 2), [])).toEqual(urls(2, 1, 3, 4));
    expect(clientTargets(cluster(members, 3), urls(1, 2), true)).toEqual(['http://n3:2380', 'http://n4:2380']);
  });

  it('nowhere while no member is known, or none has published a URL', () => {
    expect(clientTargets(null, [])).toEqual([]);
    expect(clientTargets(cluster([member(1, { clientUrls: [] })], 1), [])).toEqual([]);
  });
});
