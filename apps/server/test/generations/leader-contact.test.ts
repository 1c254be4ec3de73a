import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it, vi } from 'vitest';
import { LeaderContact } from '../../src/generations/leader-contact.js';

it.each([
  ['a learner confirms its leader by a read', [1], 1],
  ['a removed member starts no read that its shutdown would wait for', [], 0],
])('%s', async (_, learners, reads) => {
  const node = { readBarrier: vi.fn() };
  const confState = { ...EMPTY_CONF_STATE, voters: [2], learners };
  const state = { confState, members: { wasRemoved: () => learners.length === 0 } };
  const member = { id: 1, node, state, log: { recovering: null } };
  await new LeaderContact().refresh({ kind: 'peer', member } as never);
  expect(node.readBarrier).toHaveBeenCalledTimes(reads);
});
