import { type ClientHttp2Session, connect } from 'node:http2';
import { Client } from '@understudy/client';
import { encodeGrpcMessage, KVService, LadderService, PutRequest } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

let machines: Machines;
const ends: (() => unknown)[] = [];

beforeEach(async () => {
  machines = await Machines.open();
});
afterEach(async () => {
  await Promise.all(ends.splice(0).map((end) => end()));
  await machines.end();
});

function clientOf({ clientUrl }: Machine): Client {
  const client = new Client({ endpoints: [clientUrl] }, { excludeLearners: false, timeoutMs: 20_000 });
  ends.push(() => client.close());
  return client;
}

function grpcTo({ clientUrl }: Machine): ClientHttp2Session {
  const session = connect(clientUrl).on('error', () => undefined);
  ends.push(() => session.destroy());
  return session;
}

/** Resolves with the text of the error; empty for none. */
function grpcPut(session: ClientHttp2Session): Promise<string> {
  const { path } = KVService.methods.put;
  return new Promise((resolve) => {
    const take = (headers: Record<string, unknown>): void => {
      if (headers['grpc-status'] !== undefined) resolve(decodeURIComponent(String(headers['grpc-message'] ?? '')));
    };
    const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
    call.on('response', take).on('trailers', take).resume();
    call.on('error', () => undefined).on('close', () => resolve('closed'));
    call.end(encodeGrpcMessage(PutRequest, PutRequest.create({ key: Buffer.from('grpc') })));
  });
}

const setSize = (client: Client, size: number) =>
  client.call(LadderService.methods.policySet, {
    fields: [{ name: 'activeSize', value: `${size}` }],
    reset: [],
    version: 0,
  });
const isReady = async ({ clientUrl }: Machine) => (await fetch(`${clientUrl}/readyz`, { redirect: 'manual' })).ok;

async function expectServesAllDoors(machine: Machine): Promise<void> {
  expect(await grpcPut(grpcTo(machine))).toBe('');
  const client = clientOf(machine);
  expect((await client.maintenance.status(machine.clientUrl)).isLearner).toBe(true);
  const watcher = client.watch('json');
  await watcher.started;
  const put = await jsonCall(machine.clientUrl, '/v3/kv/put', { key: base64('json'), value: base64('v') });
  expect(put.status).toBe(200);
  for await (const event of watcher) {
    expect(event.kv.text()).toBe('v');
    break;
  }
  expect((await client.get('json')).kv?.text()).toBe('v');
}

describe('a learner that the automation made', { timeout: 90_000 }, () => {
  it('fails no write while the standby becomes it, and is ready when it is in sync', async () => {
    const leader = await machines.start('n1', `--policy=${QUICK_POLICY}`);
    const machine = await machines.start('s', `--join=${leader.clientUrl}`);
    await machine.server.joined;
    const atStandby = await clientOf(machine).maintenance.status(machine.clientUrl);
    expect([atStandby.header?.memberId, atStandby.leader]).toEqual([
      Number.parseInt(machine.registration, 16),
      leader.server.memberId,
    ]);
    const kept = grpcTo(machine);
    const failures: string[] = [];
    let isOver = false;
    const write = async (session: () => ClientHttp2Session): Promise<void> => {
      while (!isOver) failures.push(await grpcPut(session()));
    };
    const writers = [write(() => kept), write(() => grpcTo(machine))];
    await setSize(clientOf(leader), 3);
    await waitUntil('it is ready', () => isReady(machine));
    isOver = true;
    await Promise.all(writers);
    expect(failures.filter((text) => text !== '')).toEqual([]);
    await expectServesAllDoors(machine);
    await clientOf(leader).cluster.memberRemove(machine.server.memberId);
    await waitUntil('it stands by', () => machine.server.mode === 'standby');
    expect([await grpcPut(kept), await grpcPut(grpcTo(machine))]).toEqual(['', '']);
  });

  it('forwards also while it gets nothing of the log, and after a restart then', async () => {
    const leader = await machines.start(
      'n1',
      `--policy=${QUICK_POLICY} activeSize=3`,
      '--learner-bytes-per-second=65536',
    );
    const direct = clientOf(leader);
    for (let key = 0; key < 20; key += 1) await direct.put(`big${key}`, 'x'.repeat(1_000_000));
    await direct.put('last', 'value');
    const machine = await machines.start('s', `--join=${leader.clientUrl}`);
    for (const step of ['activated', 'restarted']) {
      if (step === 'restarted') await machine.stop().then(() => machine.start(`--join=${leader.clientUrl}`));
      await waitUntil('it is a member', () => machine.server.mode === 'peer');
      expect(await grpcPut(grpcTo(machine))).toBe('');
      expect((await clientOf(machine).get('last', { consistency: 'serializable' })).kv?.text()).toBe('value');
      expect(await isReady(machine)).toBe(false);
    }
  });

  it('from a voter that was swapped out serves all doors, while one that an operator demoted refuses', async () => {
    const founders = [await machines.add('n1'), await machines.add('n2'), await machines.add('n3')] as const;
    const [first, old, other] = founders;
    const flags = [
      `--initial-cluster=${founders.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`,
      `--policy=${QUICK_POLICY} activeSize=3 failoverAfter=1s`,
      `--learner-bytes-per-second=${1024 * 1024}`,
    ];
    await Promise.all(founders.map(async (founder) => (await founder.start(...flags)).server.joined));
    const id = old.server.memberId;
    await old.stop();
    const direct = clientOf(first);
    await waitUntil('there is a leader', () => direct.put('first', ''));
    for (let key = 0; key < 5; key += 1) await direct.put(`big${key}`, 'x'.repeat(1_000_000));
    await machines.start('n4', `--join=${first.clientUrl}`);
    const isSwapped = async () => (await direct.cluster.memberList()).members.some((m) => m.id === id && m.isLearner);
    await waitUntil('it is swapped out', isSwapped);
    const missed = (await direct.maintenance.status(first.clientUrl)).raftIndex;
    await old.start(...flags);
    const atOld = clientOf(old);
    await waitUntil('it knows the leader', async () => (await atOld.maintenance.status(old.clientUrl)).leader !== 0);
    await waitUntil('it forwards', async () => (await atOld.put('early', '', { timeoutMs: 1000 })) !== undefined);
    expect((await atOld.maintenance.status(old.clientUrl)).raftAppliedIndex).toBeLessThan(missed);
    await waitUntil('it is ready', () => isReady(old));
    await expectServesAllDoors(old);
    await direct.call(LadderService.methods.pause, {});
    await direct.call(LadderService.methods.memberDemote, { id: other.server.memberId });
    await waitUntil('it refuses', async () => (await grpcPut(grpcTo(other))).includes('not supported for learner'));
    expect(await isReady(other)).toBe(false);
  });
});

it.each([
  ['a standby', true],
  ['a new machine', false],
])('%s that is added as a spare learner forwards during its first copy', { timeout: 90_000 }, async (_, stoodBy) => {
  const flags = [`--policy=${QUICK_POLICY} activeSize=1`, '--learner-bytes-per-second=65536'];
  const leader = await machines.start('n1', ...flags);
  const direct = clientOf(leader);
  for (let key = 0; key < 20; key += 1) await direct.put(`big${key}`, 'x'.repeat(1_000_000));
  await direct.put('last', 'value');
  const machine = await machines.add('s');
  const start = () => machine.start(`--join=${leader.clientUrl}`);
  if (stoodBy) await (await start()).server.joined;
  const spare = { peerURLs: [machine.peerUrl], role: 'LEARNER', promote: 'failover' };
  expect(await jsonCall(leader.clientUrl, '/understudy/v1/member/add', spare)).toMatchObject({ status: 200 });
  if (!stoodBy) await start();
  await waitUntil('it is a member', () => machine.server.mode === 'peer');
  expect(await grpcPut(grpcTo(machine))).toBe('');
  const read = await jsonCall(machine.clientUrl, '/v3/kv/range', { key: base64('last') });
  expect(read.body).toMatchObject({ header: { member_id: `${leader.server.memberId}` }, count: '1' });
  expect(await isReady(machine)).toBe(false);
});

it("a standby's clients write on after an operator has demoted their member", {
  timeout: 90_000,
  tags: ['slow'],
}, async () => {
  const first = await machines.start('n1', `--policy=${QUICK_POLICY} activeSize=2`);
  const second = await machines.start('n2', `--join=${first.clientUrl}`);
  const standby = await machines.start('s', `--join=${first.clientUrl}`, '--role=standby-only');
  await standby.server.joined;
  const [native, grpc] = [clientOf(standby), grpcTo(standby)];
  const voters = async () => (await native.cluster.memberList()).members.filter(({ isLearner }) => !isLearner);
  await waitUntil('both vote', async () => (await voters()).length === 2);
  expect(await grpcPut(grpc)).toBe('');
  const operator = clientOf(second);
  await operator.call(LadderService.methods.pause, {});
  await waitUntil('it is demoted', () =>
    operator.call(LadderService.methods.memberDemote, { id: first.server.memberId }),
  );
  await waitUntil('it refuses', async () => (await grpcPut(grpcTo(first))).includes('not supported for learner'));
  await native.put('after', '');
  await waitUntil('gRPC writes', async () => (await grpcPut(grpc)) === '');
});

it('a member that is being removed forwards the writes that the leader refuses', { timeout: 90_000 }, async () => {
  const leader = await machines.start('n1', `--policy=${QUICK_POLICY} activeSize=2`);
  const machine = await machines.start('s', `--join=${leader.clientUrl}`);
  const operator = clientOf(leader);
  await waitUntil('both vote', async () => (await operator.ladder.status()).voters === 2);
  const session = grpcTo(machine);
  const errors: string[] = [];
  // Until the member asks its clients to connect again.
  const writers = Array.from({ length: 8 }, async () => {
    while (!session.closed && !session.destroyed) errors.push(await grpcPut(session));
  });
  await operator.cluster.memberRemove(machine.server.memberId);
  await Promise.all(writers);
  expect(errors.filter((error) => error.includes('not in the cluster'))).toEqual([]);
  expect(errors).toContain('');
});
