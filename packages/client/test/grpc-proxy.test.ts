// One connection whose calls reach different members, or different clusters.
import { once } from 'node:events';
import { encodeGrpcMessage, etcdErrors, GrpcMessageReader, WatchRequest, WatchResponse } from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { GRPC, type Handler, header, refuse, scripted } from './fake/scripted-etcd.js';

const hang: Handler = () => {};
const answerAs =
  (fields: Partial<typeof header>): Handler =>
  (_, answer) =>
    answer({ header: { ...header, ...fields } });
const watchStream =
  (respond: (request: WatchRequest) => Partial<WatchResponse>[]): Handler =>
  (stream) => {
    const reader = new GrpcMessageReader(1000);
    const send = (fields: Partial<WatchResponse>) =>
      stream.write(encodeGrpcMessage(WatchResponse, WatchResponse.create({ header, ...fields })));
    stream.respond(GRPC);
    stream.on('data', (chunk: Buffer) => reader.push(chunk, (bytes) => respond(WatchRequest.decode(bytes)).map(send)));
  };
const created = ({ createRequest }: WatchRequest) =>
  createRequest ? [{ created: true, watchId: createRequest.watchId }] : [];

function inTurn(): () => typeof header {
  let turn = 0;
  return () => ({ ...header, memberId: 1 + (turn++ % 3) });
}

describe('an answer from another cluster', () => {
  const clusterChange = { reason: 'other-cluster', expectedId: 1, foundId: 9 };

  async function restored(pin?: number) {
    const present = { ...header };
    const scene = await scripted({}, { headerOf: () => present, deps: { clusterId: pin } });
    await scene.client.get('k');
    present.clusterId = 9;
    return scene;
  }

  it('ends the history before a read returns', async () => {
    const { client } = await restored();
    const { clusterSignal } = client;
    await client.get('k');
    expect([client.clusterId, clusterSignal.reason]).toMatchObject([9, { clusterChange }]);
  });

  it('fails the write of a pinned client, which sends no second one', async () => {
    const { client, calls } = await restored(1);
    await expect(client.put('k', '')).rejects.toMatchObject({ outcome: 'unknown', clusterChange });
    await expect(client.put('k', '')).rejects.toMatchObject({ outcome: 'not-applied', clusterChange });
    expect(calls.filter((name) => name === 'Put')).toHaveLength(1);
  });
});

describe('an older revision', () => {
  it.each([
    ['root', answerAs({ revision: 20 })],
    ['a user who may not read all keys', refuse(7, etcdErrors.permissionDenied.text)],
  ])('of a lagging member is no restore for %s', async (_, barrier) => {
    const Put: Handler[] = [answerAs({ revision: 20 }), (stream) => stream.session?.destroy()];
    const script = { Put, Range: Array(1000).fill(barrier), MemberList: Array(1000).fill(answerAs({ revision: 0 })) };
    const { client } = await scripted(script, { headerOf: inTurn() });
    await client.put('k', '');
    const { clusterSignal } = client;
    await Promise.allSettled([once(client.connections, 'open'), client.put('k', '')]);
    expect(clusterSignal.aborted).toBe(false);
  });

  it('that a quorum confirms is a restore, although the connection stays', async () => {
    const { client } = await scripted({ Put: [answerAs({ revision: 20 })] });
    await client.put('k', '');
    const { clusterSignal } = client;
    const afterRead = () => client.get('k').then(() => clusterSignal.reason);
    await expect.poll(afterRead).toMatchObject({ clusterChange: { reason: 'rolled-back' } });
  });
});

it.each(['Status', 'Authenticate'])('a client connects although every second %s hangs', async (name) => {
  const headerOf = inTurn();
  const handlers = Array.from({ length: 1000 }, (_, n): Handler => (n % 2 === 0 ? hang : (_, answer) => answer()));
  const setup = { headerOf, deps: { auth: { user: 'u', password: 'p' } }, options: { dialTimeoutMs: 60_000 } };
  const { client } = await scripted({ [name]: handlers }, setup);
  await expect(client.get('k', { timeoutMs: 20_000 })).resolves.toBeDefined();
});

it('a renewal by a deposed leader does not count, although another member has confirmed a leader', async () => {
  const { client } = await scripted(
    { LeaseKeepAlive: [answerAs({ raftTerm: 1 })] },
    { headerOf: () => ({ ...header, raftTerm: 2 }) },
  );
  expect((await client.lease.keepAliveOnce(1n)).header?.raftTerm).toBe(2);
});

it('Understudy is told the timeout of a call, and etcd, which would reset the stream, is not', async () => {
  const timeoutAt = async (script: Record<string, Handler[]>) => {
    const { client, lastHeaders } = await scripted(script, { options: { transport: 'grpc' } });
    await client.put('k', '');
    return lastHeaders['Put']!['grpc-timeout'];
  };
  expect(await timeoutAt({ MemberView: Array(10).fill(answerAs({})) })).toBe('60000m');
  expect(await timeoutAt({})).toBeUndefined();
});

describe('a watch stream', () => {
  it('that goes silent disconnects its view, and is opened again', async () => {
    let requests = 0;
    const Watch = [watchStream((request) => (requests++ === 0 ? created(request) : [])), watchStream(created)];
    const { client } = await scripted({ Watch }, { options: { keepAliveMs: 500 } });
    const view = await client.view('k');
    await once(view, 'disconnected');
    await once(view, 'connected');
    expect(Watch).toEqual([]);
  });

  it('that never answers is replaced, and its view does not read again', async () => {
    const { client, calls } = await scripted(
      { Watch: [hang, watchStream(created)] },
      { options: { keepAliveMs: 1000 } },
    );
    expect((await client.view('k')).connected).toBe(true);
    expect(calls.filter((name) => name === 'Range')).toHaveLength(1);
  });

  it('whose proxy has lost its member ends no watch', async () => {
    const cancelReason = 'rpc error: code = Unavailable desc = error reading from server: EOF';
    const refusal = watchStream(() => [{ watchId: -1, created: true, canceled: true, cancelReason }]);
    const { client } = await scripted({ Watch: [refusal, watchStream(created)] });
    await expect(client.watch('k').started).resolves.toEqual(header);
  });

  it('that only reports no progress stays, and its probes are cancelled', async () => {
    const cancelled: unknown[] = [];
    const stream = watchStream((request) => {
      if (request.cancelRequest) cancelled.push(request.cancelRequest.watchId);
      return created(request);
    });
    (await scripted({ Watch: [stream] }, { options: { keepAliveMs: 1000 } })).client.watch('k');
    await expect.poll(() => cancelled.slice(0, 2)).toEqual([1, 2]);
  });

  it('gets the cancellation of a compacted watch', async () => {
    const requests: WatchRequest[] = [];
    const stream = watchStream((request) => {
      requests.push(request);
      const isOld = request.createRequest?.startRevision === 2;
      return [...created(request), ...(isOld ? [{ watchId: 1, canceled: true, compactRevision: 5 }] : [])];
    });
    const { client } = await scripted({ Watch: [stream] });
    await client.watch('quiet').started;
    await expect(client.watch('k', { startRevision: 2 }).updates().next()).rejects.toThrow('compacted');
    await expect.poll(() => requests.some(({ cancelRequest }) => cancelRequest?.watchId === 1)).toBe(true);
  });
});
