import { setImmediate } from 'node:timers/promises';
import { Registrar } from '@understudy/cluster/internal/ladder';
import { formatId } from '@understudy/cluster/internal/tables';
import { StandbyReport } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const STANDBYS = 2000;

let server: LoneServer;

beforeAll(async () => {
  server = await startLoneServer();
});
afterAll(() => server.end());

it('standbys that register at once are told once each, and the planner reads each a bounded number of times', async () => {
  const { member, ladder } = server.services;
  const registrar = new Registrar(member, () => ladder.policy.policy);
  let read = 0;
  registrar.whenConnected(() => {
    read += registrar.views(performance.now()).length;
  });
  const told = new Set<number>();
  let instructions = 0;
  for (let id = 1; id <= STANDBYS; id += 1) {
    const send = (): boolean => {
      instructions += 1;
      return told.add(id).size > 0;
    };
    const machine = { registration: formatId(id), peerUrls: [`http://s${id}.invalid:2380`], standbyOnly: true };
    const stream = registrar.open({ send, end: () => undefined });
    stream.onMessage(StandbyReport.create({ ...machine, minProtocol: 1, maxProtocol: 1, release: '0.2.0' }));
    // The second half arrives at a register that has the first.
    if (id === STANDBYS / 2) await waitUntil('half are registered', () => told.size === id);
    await setImmediate();
  }
  await waitUntil('all are registered', () => told.size === STANDBYS);
  registrar.stop();
  expect(member.state.standbys.size).toBe(STANDBYS);
  // The first standby fixes the size, which all are told.
  expect(instructions).toBeLessThanOrEqual(2 * STANDBYS);
  expect(read).toBeLessThan(50 * STANDBYS);
}, 60_000);
