import { linkToLeader } from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { freePorts } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { SYSTEM_DIAL } from '../../src/net/dial.js';
import { connectByRpc } from '../../src/standby/registration-link.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const MACHINE = {
  ...{ name: 's', peerUrls: ['http://s.invalid:2380'], clientUrls: [], zone: '' },
  ...{ standbyOnly: true, formerIds: [], join: [] },
};

let server: LoneServer;

beforeAll(async () => {
  server = await startLoneServer();
});
afterAll(() => server.end());

/** Resolves when the link has ended; it is stopped as soon as the leader has accepted the registration. */
function follow(peerUrls: readonly string[]): ReturnType<ReturnType<typeof linkToLeader>> {
  const leaderId = formatId(server.server.memberId);
  const leader = { id: leaderId, name: 'leader', clientUrls: [], isLearner: false, directoryId: '', registration: '' };
  const cluster = { clusterId: formatId(0), leaderId, appliedIndex: 0, members: [{ ...leader, peerUrls }] };
  const registered = new AbortController();
  const owner = { registration: formatId(7), onCluster: () => registered.abort() };
  return linkToLeader(MACHINE, connectByRpc(SYSTEM_DIAL))(cluster, owner, registered.signal);
}

it('a standby registers by the second peer URL of the leader if it cannot reach the first', async () => {
  const [port] = await freePorts(1);
  const unreachable = `http://127.0.0.1:${port}`;
  expect(await follow([unreachable, server.peerUrl])).toEqual({ registered: true, reason: 'stopped' });
  expect(await follow([unreachable, unreachable])).toMatchObject({ registered: false });
});
