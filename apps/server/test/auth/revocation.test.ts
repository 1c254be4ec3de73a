import { Client } from '@understudy/client';
import {
  ElectionService,
  KVService,
  LeaseService,
  LockService,
  MaintenanceService,
  type MethodDescriptor,
  ObserverService,
  WatchCreateRequest,
  WatchService,
} from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type LoneServer, startLoneServer } from '../lone-server.js';
import { Machines } from '../machines.js';

const REVOKED = { text: 'etcdserver: invalid auth token' };
const key = Buffer.from('e/1');
const WATCH = { createRequest: WatchCreateRequest.create({ key }) };

describe.each(['simple', 'jwt'])('with %s tokens', { timeout: 30_000 }, (kind) => {
  let files: Machines;
  let lone: LoneServer;
  let root: Client;
  let users = 0;
  let user: string;
  let token: string;

  const clientOf = (name: string) => new Client({ endpoints: [lone.clientUrl], auth: { user: name, password: 'pw' } });
  const changePassword = () => root.auth.userChangePassword(user, 'another');

  async function addAdmin(client: Client, name: string): Promise<void> {
    await client.auth.userAdd(name, { password: 'pw' });
    await client.auth.userGrantRole(name, 'root');
  }

  beforeAll(async () => {
    files = await Machines.open();
    const jwt = `jwt,sign-method=HS256,priv-key=${await files.file('key', 'k'.repeat(32))}`;
    lone = await startLoneServer([`--auth-token=${kind === 'jwt' ? jwt : kind}`]);
    root = clientOf('root');
    for (let n = 1; n <= 4; n++) await root.put(`large/${n}`, 'x'.repeat(1_000_000));
    await root.put(key, 'before');
    await addAdmin(root, 'root');
    await root.auth.enable();
  });
  beforeEach(async () => {
    user = `user${++users}`;
    await addAdmin(root, user);
    token = await root.auth.logIn(user, 'pw');
  });
  afterAll(async () => {
    await root.close();
    await lone.end();
    await files.end();
  });

  /** Resolves after the first message or the end. A stalled client reads nothing after that. */
  async function open<I extends object>(method: MethodDescriptor<I>, request: Partial<I>, isStalled = false) {
    const sink = { send: vi.fn(() => !isStalled), end: vi.fn() };
    const handler = lone.services.dispatcher.stream(method, sink, { raw: null, timeoutMs: undefined, token });
    onTestFinished(() => handler.onClose());
    handler.onMessage(method.input.create(request));
    await waitUntil(`${method.path} answers`, () => sink.send.mock.calls.length + sink.end.mock.calls.length > 0);
    return { ...sink, handler };
  }

  it.each([
    ['a change of password', changePassword],
    ['the deletion of the user', () => root.auth.userDelete(user)],
  ])('%s ends every stream before its next message', async (_, revoke) => {
    const streams = await Promise.all([
      open(WatchService.methods.watch, WATCH),
      open(ElectionService.methods.observe, { name: Buffer.from('e') }),
      open(ObserverService.methods.observe, {}),
      open(LeaseService.methods.leaseKeepAlive, { id: 1n }),
      open(KVService.methods.rangeStream, { key, rangeEnd: Buffer.from('z') }, true),
      open(MaintenanceService.methods.snapshot, {}, true),
    ]);
    for (const { end } of streams) expect(end).not.toHaveBeenCalled();
    await revoke();
    for (const { send, handler } of streams) {
      send.mockClear();
      handler.onDrain();
    }
    await root.put(key, 'after');
    for (const { send, end } of streams) {
      expect(send).not.toHaveBeenCalled();
      await waitUntil('it ends', () => end.mock.calls.length > 0);
      expect(end.mock.calls).toMatchObject([[REVOKED]]);
    }
    expect(lone.services.member.metrics.counts.watchStreams).toBe(0);
    expect((await open(ObserverService.methods.observe, {})).send).not.toHaveBeenCalled();
  });

  it.each<[string, MethodDescriptor, boolean]>([
    ['a lock that is released', LockService.methods.lock, true],
    ['an election that stays taken', ElectionService.methods.campaign, false],
  ])('a change of password ends the wait for %s', async (_, method, isReleased) => {
    const { id: lease } = await root.call(LeaseService.methods.leaseGrant, { id: 0n, ttl: 60 });
    const isQueued = async () => (await root.get(`${user}/${lease.toString(16)}`)).kv != null;
    await root.put(`${user}/holder`, '');
    const request = method.input.create({ name: Buffer.from(user), lease });
    const outcome = lone.services.dispatcher
      .unary(method, request, { raw: null, timeoutMs: undefined, token })
      .catch((error) => error);
    await waitUntil('it waits', isQueued);
    await changePassword();
    if (isReleased) await root.delete(`${user}/holder`);
    expect(await outcome).toMatchObject({ text: expect.stringMatching(/invalid auth token|auth store is old/) });
    expect(await isQueued()).toBe(false);
  });

  it('a watch outlasts the expiry of its token, and changes to other users', async () => {
    const { send, end } = await open(WatchService.methods.watch, WATCH);
    onTestFinished(() => void vi.restoreAllMocks());
    for (const clock of [Date, performance]) vi.spyOn(clock, 'now').mockReturnValue(clock.now() + 3_600_000);
    const read = lone.services.dispatcher.unary(
      KVService.methods.range,
      KVService.methods.range.input.create({ key }),
      { raw: null, timeoutMs: undefined, token },
    );
    await expect(read).rejects.toMatchObject(REVOKED);
    vi.restoreAllMocks();
    await addAdmin(root, 'other');
    await root.put(key, 'later');
    await waitUntil('the event arrives', () => send.mock.calls.length === 2);
    expect(end).not.toHaveBeenCalled();
  });

  it('the client logs in again and misses no event, as long as its password is right', async () => {
    const client = clientOf(user);
    onTestFinished(() => client.close());
    const { header } = await root.put(key, 'first');
    const updates = client.watch(key, { startRevision: header.revision })[Symbol.asyncIterator]();
    await updates.next();
    await root.auth.userChangePassword(user, 'pw');
    await root.put(key, 'second');
    expect((await updates.next()).value).toMatchObject({ kv: { modRevision: header.revision + 1 } });
    await changePassword();
    await expect(updates.next()).rejects.toThrow('authentication failed');
  });
});
