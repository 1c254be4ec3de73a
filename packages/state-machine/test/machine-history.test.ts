import {
  applyChange,
  encodeConfChangeContext,
  MemberTable,
  newMemberRecord,
  StandbyTable,
} from '@understudy/cluster/internal/tables';
import { ConfChangeTransition, ConfChangeType, EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it } from 'vitest';
import { commands, LadderTable } from '../src/index.js';

it.each([
  [4, 'new', { drained: true, failedActivations: 1 }],
  [5, 'old', { drained: true, failedActivations: 0 }],
  [5, 'new', { drained: false, failedActivations: 0 }],
])('in version %i, the %s machine at the address of a removed initial member has %o', (version, name, history) => {
  const tables = { members: new MemberTable(), ladder: new LadderTable(), standbys: new StandbyTable() };
  const peerUrls = ['http://a:2380'];
  tables.ladder.raiseVersion(version);
  tables.members.put(newMemberRecord({ id: 7, name: 'old', peerUrls, registration: '00000000000000a1' }));
  const context = encodeConfChangeContext({ members: [], withdrawn: true });
  const changes = [{ type: ConfChangeType.RemoveNode, nodeId: 7 }];
  applyChange({ transition: ConfChangeTransition.Auto, changes, context }, tables, EMPTY_CONF_STATE);
  const machine = { name, peerUrls, clientUrls: [], zone: '', standbyOnly: false, protocol: { min: 1, max: 1 } };
  const standbys = [{ ...machine, registration: '00000000000000a2' }];
  commands.registerStandbys.apply({ standbys }, tables as never, {} as never);
  expect(tables.standbys.at(peerUrls)).toMatchObject(history);
});
