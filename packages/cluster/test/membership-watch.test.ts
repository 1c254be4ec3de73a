import { EventEmitter } from 'node:events';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it, vi } from 'vitest';
import { MembershipWatch, type MembershipWatchDeps } from '../src/member/membership-watch.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { MemberTable } from '../src/tables/member-table.js';

const plan = { kind: 'restart', memberId: 1, clusterId: 9, bootstrap: [], contacts: [] } as const;

function watched() {
  const members = new MemberTable();
  members.put(newMemberRecord({ id: 1, peerUrls: ['http://a:1'] }));
  const durable = { index: 7, term: 1, confState: EMPTY_CONF_STATE };
  const flush = vi.fn<(done: (error: Error | null) => void) => void>();
  const state = Object.assign(new EventEmitter(), { members, confState: EMPTY_CONF_STATE, durable, flush });
  const node = Object.assign(new EventEmitter(), { setPeerAddresses: vi.fn() });
  const knownFile = { keep: vi.fn() };
  const bootstrap = { founders: {}, learn: vi.fn() };
  const address = Object.assign(new EventEmitter(), { isNew: false });
  const watch = new MembershipWatch(
    { plan, node, state, knownFile, bootstrap, address } as unknown as MembershipWatchDeps,
    1000,
  );
  return { watch, members, state, node, knownFile };
}

it('writes each configuration to disk at once, and fails the member if that fails', () => {
  const { watch, state, node } = watched();
  expect(watch.configIndex).toBe(7);
  node.emit('conf-change', { index: 9 });
  expect(watch.configIndex).toBe(9);
  expect(state.flush).toHaveBeenCalledTimes(1);
  const failures: Error[] = [];
  state.on('failure', (error) => failures.push(error));
  const [done] = state.flush.mock.calls[0] as [(error: Error | null) => void];
  done(null);
  done(new Error('no disk'));
  expect(failures).toEqual([new Error('no disk')]);
});

it('passes changes of the members to the transport and to the file of known members', () => {
  const { members, state, node, knownFile } = watched();
  members.put(newMemberRecord({ id: 2, peerUrls: ['http://b:1'] }));
  state.emit('members');
  expect(node.setPeerAddresses.mock.lastCall).toEqual([
    [
      { id: 1, urls: ['http://a:1'] },
      { id: 2, urls: ['http://b:1'] },
    ],
  ]);
  expect(knownFile.keep.mock.lastCall).toMatchObject([{ members: [{ id: 1 }, { id: 2 }] }]);
});

it('connects to members that were found by a search, even if its own state does not list them', () => {
  const { watch, node } = watched();
  watch.meet([{ id: 7, peerUrls: ['http://g:1'] }]);
  expect(node.setPeerAddresses.mock.lastCall?.[0]).toContainEqual({ id: 7, urls: ['http://g:1'] });
});
