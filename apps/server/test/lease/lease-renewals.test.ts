import {
  AlarmAction,
  AlarmType,
  AuthService,
  etcdErrors,
  LeaseService,
  type MethodDescriptor,
  PermissionType,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '@understudy/protocol';
import { authChange, commands } from '@understudy/state-machine';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FORWARDED_RENEWAL } from '../../src/lease/forwarded-renewal.js';
import { openMemoryMvcc } from '../memory-mvcc.js';
import { RenewalMember } from './renewal-member.js';

const { leaseTimeToLive } = LeaseService.methods;
const LEASE = 7n;
const TTL = 10;
const OTHER = -(2n ** 63n);
const OTHER_TTL = 60;
const pass = (ms = 100) => vi.advanceTimersByTimeAsync(ms);
const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const put = (key: string) => PutRequest.create({ key: Buffer.from(key), lease: LEASE });

let leader: RenewalMember;
let follower: RenewalMember;
/** The calls that the follower has sent. */
let sent: Uint8Array[];

beforeEach(async () => {
  leader = new RenewalMember((await openMemoryMvcc()).mvcc);
  follower = new RenewalMember((await openMemoryMvcc()).mvcc);
  vi.useFakeTimers();
  leader.node.isLeader = true;
  leader.commit(commands.leaseGrant, { id: LEASE, ttl: TTL });
  leader.commit(commands.leaseGrant, { id: OTHER, ttl: OTHER_TTL }).apply();
  leader.mvcc.lessor.promote(performance.now(), 0);
  sent = [];
  follower.node.callPeer = (_to, body) => {
    sent.push(body);
    return leader.calls.answer(body);
  };
});
afterEach(() => vi.useRealTimers());

describe('a leader whose disk stalls', () => {
  it('answers for leases that no unapplied entry affects, also on a new stream', async () => {
    leader.commit(commands.put, put('a'));
    const streams = [leader, follower].map((member) => member.renew([LEASE, 99n, OTHER]));
    await pass();
    for (const { answers } of streams) expect(answers).toEqual([TTL, 0, OTHER_TTL]);
  });

  it.each([
    ['revocation', LEASE, 0, () => leader.commit(commands.leaseRevoke, { id: LEASE })],
    ['expiry', LEASE, 0, () => leader.commit(commands.expireLease, { lease: LEASE, term: 2 })],
    ['grant', 8n, 20, () => leader.commit(commands.leaseGrant, { id: 8n, ttl: 20 })],
    [
      'checkpoint',
      LEASE,
      TTL,
      () => leader.commit(commands.checkpointLeases, [{ id: LEASE, remainingTtl: 3 }]).apply(),
    ],
  ])('holds back only the lease with a pending %s', async (_what, id, ttl, prepare) => {
    prepare();
    const [affected, other] = [follower.renew([id]), follower.renew([OTHER])];
    await pass(1000);
    expect([affected.answers, other.answers]).toEqual([[], [OTHER_TTL]]);
    leader.apply();
    await pass();
    expect(affected.answers).toEqual([ttl]);
  });

  it('confirms nothing if it cannot read its unapplied entries', async () => {
    leader.node.scanUnapplied = () => false;
    const { answers } = follower.renew([LEASE]);
    await pass(6000);
    expect(answers).toEqual([etcdErrors.timeout.text]);
  });
});

describe('the quorum round', () => {
  describe.each([
    ['another member leads', () => Object.assign(leader.node, { isLeader: false })],
    ['it was elected again', () => Object.assign(leader.node, { term: 4 })],
    ['it no longer times leases', () => leader.mvcc.lessor.demote()],
  ])('that shows a leader that %s', (_what, learn) => {
    it.each([
      ['a renewal', () => follower.calls.ask(1, FORWARDED_RENEWAL, { id: 0n, batch: BigInt64Array.of(LEASE) }, 1000)],
      ['a TTL request', () => follower.calls.ask(1, leaseTimeToLive, { id: LEASE, keys: false }, 1000)],
    ])('fails %s', async (_method, ask) => {
      leader.node.commitBarrier = async () => learn();
      await expect(ask()).rejects.toMatchObject({ text: etcdErrors.notLeader.text });
    });
  });

  it('serves no renewal that arrived after it began', async () => {
    leader.node.commitBarrier = () => delay(300);
    const early = follower.renew([LEASE]);
    await pass(200);
    const late = follower.renew([LEASE]);
    await pass(200);
    expect([early.answers, late.answers]).toEqual([[TTL], []]);
  });

  it('may outlast the lease that was renewed in time', async () => {
    leader.node.commitBarrier = () => delay(300);
    await pass(TTL * 1000 - 100);
    const { answers } = follower.renew([LEASE]);
    await pass(400);
    expect(answers).toEqual([TTL]);
  });
});

describe('the renewal of an overdue lease', () => {
  beforeEach(async () => void (await pass(TTL * 1000)));

  it('is answered once the revocation is applied', async () => {
    const { answers } = follower.renew([LEASE]);
    await pass();
    expect(answers).toEqual([]);
    leader.commit(commands.expireLease, { lease: LEASE, term: 2 }).apply();
    await pass();
    expect(answers).toEqual([0]);
  });

  it('fails at once if the CORRUPT alarm blocks the revocation', async () => {
    leader.commit(commands.raiseAlarm, { action: AlarmAction.ACTIVATE, memberId: 1, alarm: AlarmType.CORRUPT }).apply();
    const { answers } = follower.renew([OTHER, LEASE]);
    await pass();
    expect(answers).toEqual([OTHER_TTL, etcdErrors.corrupt.text]);
  });

  it('is not retried after its caller has gone', async () => {
    const { stream } = follower.renew([LEASE]);
    await pass(10);
    stream.onClose();
    await pass(2000);
    expect([sent.length, vi.getTimerCount()]).toEqual([1, 0]);
  });
});

describe('a follower', () => {
  it('forwards the renewals of a turn as one set of ids', async () => {
    const { answers } = follower.renew(new Array<bigint>(400).fill(LEASE));
    await pass();
    expect(answers).toHaveLength(400);
    expect(sent.map((body) => Buffer.from(body.subarray(3)).toString('hex'))).toEqual(['c23e080700000000000000']);
  });

  it('on a long link needs few calls, and no renewal waits for an earlier answer', async () => {
    leader.node.commitBarrier = () => delay(600);
    const { answers, stream } = follower.renew([]);
    for (let ms = 0; ms < 200; ms++) {
      await pass(1);
      for (let i = 0; i < 20; i++) stream.onMessage({ id: LEASE });
    }
    await pass(660);
    expect(answers).toHaveLength(4000);
    expect(sent.length).toBeLessThan(10);
  });

  it.each([
    ['new', 4000, 100],
    ['former', 300, 4000],
  ])('retries in a new term, and takes the answer of the %s leader if it is first', async (_who, formerMs, newMs) => {
    follower.node.callPeer = (to, body) => delay(to === 1 ? formerMs : newMs).then(() => leader.calls.answer(body));
    const { answers } = follower.renew([LEASE]);
    await pass();
    Object.assign(follower.node, { term: 3, leader: 3 });
    await pass(300);
    expect(answers).toEqual([TTL]);
  });
});

describe('with authentication, a renewal', () => {
  const { methods } = AuthService;
  const change = <I extends object>(method: MethodDescriptor<I>, request: Partial<I>) =>
    leader.commit(commands.changeAuth, authChange(method, method.input.create(request)), 'root');
  const inTxn = (op: Partial<RequestOp>) => TxnRequest.create({ success: [RequestOp.create(op)] });

  beforeEach(() => {
    for (const name of ['root', 'holder']) {
      change(methods.userAdd, { name, hashedPassword: 'hash' });
      change(methods.roleAdd, { name });
      change(methods.userGrantRole, { user: name, role: name });
    }
    const perm = { permType: PermissionType.WRITE, key: Buffer.from('own'), rangeEnd: new Uint8Array(0) };
    change(methods.roleGrantPermission, { name: 'holder', perm });
    change(methods.authEnable, {}).apply();
    leader.commit(commands.put, put('own'), 'holder');
  });

  it('does not wait for a key that its own user attaches', async () => {
    const { answers } = leader.renew([LEASE], 'holder');
    await pass();
    expect(answers).toEqual([TTL]);
  });

  it.each([
    ['loss of a role', () => change(methods.userRevokeRole, { name: 'holder', role: 'holder' })],
    ['put of another user', () => leader.commit(commands.put, put('secret'), 'root')],
    [
      'nested put',
      () => leader.commit(commands.txn, inTxn({ requestTxn: inTxn({ requestPut: put('secret') }) }), 'root'),
    ],
  ])('is refused because of an unapplied %s, on an open stream and on a new one', async (_what, commit) => {
    const open = leader.renew([], 'holder');
    await pass();
    commit();
    open.stream.onMessage({ id: LEASE });
    const fresh = leader.renew([LEASE], 'holder');
    await pass();
    leader.apply();
    await pass();
    for (const { answers } of [open, fresh]) expect(answers).toEqual([etcdErrors.permissionDenied.text]);
  });
});
