import { ConfChangeTransition, ConfChangeType, EntryType, encodeConfChange } from '@understudy/raft-core';
import type { WalLevel } from '@understudy/wal-level';
import { expect, test } from 'vitest';
import { votesAlone } from '../src/member/identity/own-identity.js';

const { AddLearnerNode, AddNode, RemoveNode } = ConfChangeType;

test.each([
  { voters: [1], type: AddLearnerNode, nodeId: 2, isAlone: true },
  { voters: [], type: AddNode, nodeId: 1, isAlone: true },
  { voters: [1], type: AddNode, nodeId: 2, isAlone: false },
  { voters: [1, 2], type: RemoveNode, nodeId: 2, isAlone: false },
])(
  'whether a member is the only voter depends on unapplied changes too: %j',
  async ({ voters, isAlone, ...change }) => {
    const data = encodeConfChange(
      { transition: ConfChangeTransition.Auto, changes: [change], context: new Uint8Array() },
      'v1',
    );
    const entries = () => [{ index: 1, term: 1, type: EntryType.ConfChange, data }];
    const log = { identity: { memberId: 1 }, lastIndex: () => 1, entries } as unknown as WalLevel;
    const confState = { voters, votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
    expect(await votesAlone(log, { confState, applied: { index: 0, term: 0, confState } })).toBe(isAlone);
  },
);
