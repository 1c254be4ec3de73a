import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it } from 'vitest';
import { knownPeers } from '../src/peers/known-peers.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { MemberTable } from '../src/tables/member-table.js';

const record = (id: number, host = 'm') => newMemberRecord({ id, peerUrls: [`http://${host}${id}:1`] });
const plan = { memberId: 5, contacts: [1, 2, 3, 4, 5].map((id) => record(id)) };

function urlsOf(members: MemberTable): string[] {
  return knownPeers(plan, { members, confState: EMPTY_CONF_STATE }).flatMap(({ urls }) => urls);
}

it('a member that has just joined keeps the peers of its start until its state contains the member itself', () => {
  const table = new MemberTable();
  expect(urlsOf(table)).toEqual([1, 2, 3, 4, 5].map((id) => `http://m${id}:1`));
  // The first entries of the log: whoever leads now may have been added by one of the next.
  table.put(record(1, 'moved'));
  expect(urlsOf(table)).toEqual(['http://moved1:1', ...[2, 3, 4, 5].map((id) => `http://m${id}:1`)]);
  table.put(record(2));
  table.remove(2);
  expect(urlsOf(table)).toEqual(['http://moved1:1', ...[3, 4, 5].map((id) => `http://m${id}:1`)]);
  table.put(record(5));
  expect(urlsOf(table)).toEqual(['http://moved1:1', 'http://m5:1']);
});

it('a voter that leaves in a joint configuration is still a peer, even without an address', () => {
  const members = new MemberTable();
  for (const id of [1, 5]) members.put(record(id));
  for (const id of [3, 9]) members.remove(id);
  const confState = { ...EMPTY_CONF_STATE, voters: [1], votersOutgoing: [1, 3, 5, 9] };
  expect(knownPeers(plan, { members, confState })).toEqual([
    { id: 1, urls: ['http://m1:1'] },
    { id: 5, urls: ['http://m5:1'] },
    { id: 3, urls: ['http://m3:1'] },
    { id: 9, urls: [] },
  ]);
});
