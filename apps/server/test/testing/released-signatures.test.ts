import { ConfChangeTransition, ConfChangeType } from '@understudy/raft-core';
import { commands } from '@understudy/state-machine';
import { expect, it } from 'vitest';
import {
  applyChange,
  applyPublication,
  CommandKind,
  commandKind,
  encodeCommand,
  encodeConfChangeContext,
  knownPeers,
  LadderTable,
  MemberTable,
  newMemberRecord,
  StandbyTable,
  type Tables,
} from '../../src/testing/index.js';

const record = (id: number) => newMemberRecord({ id, peerUrls: [`http://n${id}.invalid`] });

function tablesWith(...ids: number[]): Tables {
  const members = new MemberTable();
  for (const id of ids) members.put(record(id));
  return { members, ladder: new LadderTable(), standbys: new StandbyTable() };
}

it('a member is removed and peers are listed without a Raft configuration', () => {
  const tables = tablesWith(1, 2);
  const changes = [{ type: ConfChangeType.RemoveNode, nodeId: 2 }];
  const context = encodeConfChangeContext({ members: [] });
  applyChange({ transition: ConfChangeTransition.Auto, changes, context }, tables);
  const peers = knownPeers({ memberId: 4, contacts: [record(2), record(3)] }, tables.members);
  expect(peers.map(({ id }) => id)).toEqual([1, 3]);
});

it('a refused command has a reason', () => {
  const outcome = applyPublication(commands.publishMember.codec.encode(record(2)), tablesWith(1));
  expect(outcome.ok || outcome.reason).toBe('unknown-member');
});

it('CommandKind is a type as well as a value', () => {
  const kind: CommandKind = commandKind(encodeCommand(CommandKind.Txn, new Uint8Array()));
  expect(kind).toBe(3);
});
