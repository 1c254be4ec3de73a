import { encodeConfChangeContext, newMemberRecord } from '@understudy/cluster/internal/tables';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import { type StateMachineHarness, stateMachineCases } from '@understudy/raft-node/testing';
import { test } from 'vitest';
import { commands, encodeEntry, ReplicatedState, StateDirectory } from '../src/index.js';
import { contentOf, keyOf } from './replicas.js';

const harness: StateMachineHarness<ReplicatedState> = {
  open: async (root) => ReplicatedState.open({ directory: await StateDirectory.open(root), mvccOptions: {} }),
  command: (index) =>
    encodeEntry(commands.put, PutRequest.encode(PutRequest.create({ key: keyOf(index), value: contentOf(index) }))),
  context: (id) => encodeConfChangeContext({ members: [newMemberRecord({ id, peerUrls: [`http://m${id}:2380`] })] }),
  read: ({ mvcc, members }) => ({
    keys: mvcc.range(RangeRequest.create({ key: keyOf(0), rangeEnd: keyOf(1000) })),
    members: members.list(),
  }),
};

for (const { title, run } of stateMachineCases) test(title, () => run(harness));
