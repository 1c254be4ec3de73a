import { describe, expect, it } from 'vitest';
import { findOwnRecord } from '../src/standby/cluster-search.js';
import { clusterReport as cluster, memberView as member } from './fixtures.js';

describe('a machine is a member', () => {
  const own = { registration: '00000000000000aa', peerUrls: ['http://n4:2380'], formerIds: ['0000000000000009'] };

  it('if a record has its registration, and not that of another standby', () => {
    const activated = member(5, { directoryId: '', registration: own.registration });
    expect(findOwnRecord(cluster([member(1), activated]), own)).toBe(activated);
    expect(findOwnRecord(cluster([member(1), { ...activated, registration: '00000000000000bb' }]), own)).toBeNull();
  });

  it('if an operator added a record with its peer URLs', () => {
    const added = member(4, { directoryId: '' });
    expect(findOwnRecord(cluster([member(1), added]), own)).toBe(added);
    const twoUrls = { ...added, peerUrls: [...added.peerUrls, 'http://n4:2381'] };
    expect(findOwnRecord(cluster([twoUrls]), own)).toBeNull();
  });

  it('unless the record has run with a data directory, or has a former id of the machine', () => {
    expect(findOwnRecord(cluster([member(4)]), own)).toBeNull();
    expect(findOwnRecord(cluster([member(9, { directoryId: '', registration: own.registration })]), own)).toBeNull();
    expect(findOwnRecord(cluster([member(1), member(2)]), own)).toBeNull();
  });
});
