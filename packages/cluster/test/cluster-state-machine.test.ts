import { type StateMachineHarness, stateMachineCases } from '@understudy/raft-node/testing';
import { it } from 'vitest';
import { encodeConfChangeContext } from '../src/records/conf-change-context.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { ClusterStateMachine } from '../src/state/cluster-state-machine.js';
import { encodeEntry, USER_COMMAND } from '../src/state/entries.js';
import { Words } from './machines.js';

const harness: StateMachineHarness<ClusterStateMachine<Words>> = {
  open: (directory) => ClusterStateMachine.open(() => new Words(), directory),
  command: (index) => encodeEntry(USER_COMMAND, Buffer.from(`word ${index}`)),
  context: (id) => encodeConfChangeContext({ members: [newMemberRecord({ id, peerUrls: [`http://m${id}:1`] })] }),
  read: ({ readable, members }) => ({ words: readable?.list, members: members.list() }),
};

it.each(stateMachineCases)('$title', ({ run }) => run(harness));
