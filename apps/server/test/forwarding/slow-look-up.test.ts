// Every way to another machine, with a look-up that takes longer than the time for a dial. The standby's first two
// targets never answer.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { LookupFunction } from 'node:net';
import { askCluster } from '@understudy/cluster/internal/peers';
import { SUBPROTOCOL } from '@understudy/protocol';
import { ClientPort, forwardingBackend, HostGuard } from '@understudy/rpc-server';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { PORT_OPTIONS } from '../../../../packages/rpc-server/test/ways.js';
import { VERSION_REPORT } from '../../src/version.js';
import { startLoneServer } from '../lone-server.js';

const lookup: LookupFunction = (host, { all }, done) => {
  if (host !== 'member.test') return;
  setTimeout(done, 2200, null, all === true ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4);
};

const named = (url: string): string => url.replace('127.0.0.1', 'member.test');

it('a member is asked for its cluster, and is forwarded HTTP/1.1, HTTP/2 and WebSockets', async () => {
  const lone = await startLoneServer(['--ballast-bytes=0', '--host-whitelist=member.test']);
  onTestFinished(() => lone.end());
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const guard = new HostGuard({ ownHosts: [], extraHosts: [], origins: [] });
  const standby = new ClientPort(VERSION_REPORT);
  await standby.listen([url], [], guard, null);
  const deps = {
    guard,
    targets: () => ['http://gone.test', 'http://lost.test', named(lone.clientUrl)].map((target) => new URL(target)),
    lookup,
    logger: { ...console, error: () => expect.unreachable() },
  };
  standby.open(forwardingBackend(deps, { ...PORT_OPTIONS, mode: 'forward' }), lone.services.probes);
  const session = connectHttp2(url);
  const socket = new WebSocket(url, SUBPROTOCOL);
  onTestFinished(async () => {
    session.destroy();
    socket.terminate();
    await standby.close();
  });
  const [reports, answer, [headers]] = await Promise.all([
    askCluster([named(lone.peerUrl)], { tls: undefined, connect: undefined, lookup }),
    fetch(`${url}/version`),
    once(session.request({ ':path': '/version' }).resume(), 'response'),
    once(socket, 'open'),
  ]);
  expect([reports.length, answer.status, headers[':status']]).toEqual([1, 200, 200]);
});
