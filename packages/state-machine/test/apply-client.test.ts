import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Caller } from '@understudy/mvcc';
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  AuthService,
  CompactionRequest,
  Compare,
  CompareResult,
  DeleteRangeRequest,
  LeaseGrantRequest,
  type MethodDescriptor,
  PermissionType,
  PutRequest,
  TxnRequest,
} from '@understudy/protocol';
import { LongApply } from '@understudy/raft-node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ApplyResult } from '../src/commands/apply.js';
import { authChange, encodeAuthChange } from '../src/commands/auth-change.js';
import { authorize } from '../src/commands/authorize.js';
import { decodeCallerEnvelope, encodeCallerEnvelope } from '../src/commands/caller-envelope.js';
import { encodeCommand } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { StateDirectory } from '../src/database/state-directory.js';
import type { Deletion } from '../src/records/deletion-record.js';
import { encodeTokenGrant } from '../src/records/token-grant.js';
import { ReplicatedState } from '../src/replicated-state.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const { methods } = AuthService;

let directory: string;
let state: ReplicatedState;
let index = 0;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'apply-client-'));
  state = await ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });
});
afterEach(async () => {
  await state.close();
  await rm(directory, { recursive: true, force: true });
});

function apply(kind: number, request: Uint8Array): ApplyResult {
  index += 1;
  const result = state.apply({ index, term: 1, data: encodeCommand(kind, request), local: undefined });
  if (result instanceof LongApply) throw new Error('this is work for one turn');
  state.appliedTo(index, 1);
  return result;
}

/** Applies a client's command without the check that the server makes when a request arrives. */
function applyAs(caller: Caller | null, kind: number, request: Uint8Array): ApplyResult {
  return apply(40, encodeCallerEnvelope({ kind, caller, request }));
}

function change<I extends object>(method: MethodDescriptor<I>, request: Partial<I>, caller?: Caller): ApplyResult {
  const command = encodeAuthChange(authChange(method, method.input.create(request)));
  return caller === undefined
    ? apply(commands.changeAuth.kind, command)
    : applyAs(caller, commands.changeAuth.kind, command);
}

const put = (key: string): Uint8Array => PutRequest.encode(PutRequest.create({ key: bytes(key), value: bytes('v') }));
const now = (user: string): Caller => ({ user, revision: state.mvcc.auth.revision, lasting: true });

/** Adds the users root and `u`, who may read and write `a`, and enables authentication. */
function enable(): void {
  change(methods.userAdd, { name: 'root', hashedPassword: 'hash' });
  change(methods.userGrantRole, { user: 'root', role: 'root' });
  change(methods.userAdd, { name: 'u', hashedPassword: 'hash' });
  change(methods.roleAdd, { name: 'r' });
  const perm = { permType: PermissionType.READWRITE, key: bytes('a'), rangeEnd: new Uint8Array(0) };
  change(methods.roleGrantPermission, { name: 'r', perm });
  change(methods.userGrantRole, { user: 'u', role: 'r' });
  expect(change(methods.authEnable, {})).toEqual({ ok: true });
}

describe('a command that is applied while authentication is enabled', () => {
  it('is checked again, whatever the check at its arrival decided', () => {
    enable();
    expect(applyAs(now('u'), commands.put.kind, put('a'))).toMatchObject({ ok: true });
    const before = state.mvcc.revision;
    expect(applyAs(now('u'), commands.put.kind, put('b'))).toEqual({ ok: false, reason: 'permission-denied' });
    expect(applyAs(now('nobody'), commands.put.kind, put('a'))).toEqual({ ok: false, reason: 'permission-denied' });
    expect(change(methods.authDisable, {}, now('u'))).toEqual({ ok: false, reason: 'permission-denied' });
    expect(change(methods.roleAdd, { name: 'mine' }, now('u'))).toEqual({ ok: false, reason: 'permission-denied' });
    expect([state.mvcc.revision, state.mvcc.auth.enabled]).toEqual([before, true]);
    expect(change(methods.authDisable, {}, now('root'))).toEqual({ ok: true });
  });

  it('is refused if it was proposed before authentication was enabled', () => {
    enable();
    const refused = { ok: false, reason: 'user-empty' };
    expect(apply(commands.put.kind, put('a'))).toEqual(refused);
    expect(applyAs(null, commands.put.kind, put('a'))).toEqual(refused);
    expect(apply(commands.leaseGrant.kind, LeaseGrantRequest.encode({ id: 1n, ttl: 60 }))).toEqual(refused);
    expect(change(methods.authDisable, {})).toEqual(refused);
  });

  it('is refused after a change of its user if the caller has a token, and after any auth change if it has a JWT', () => {
    enable();
    const token = now('u');
    const jwt = { ...token, lasting: false };
    expect(applyAs(jwt, commands.put.kind, put('a'))).toMatchObject({ ok: true });
    expect(change(methods.roleAdd, { name: 'more' }, now('root'))).toEqual({ ok: true });
    const old = { ok: false, reason: 'auth-old-revision' };
    expect(applyAs(jwt, commands.put.kind, put('a'))).toEqual(old);
    expect(applyAs(token, commands.put.kind, put('a'))).toMatchObject({ ok: true });
    change(methods.userChangePassword, { name: 'u', hashedPassword: 'another' }, now('root'));
    expect(applyAs(token, commands.put.kind, put('a'))).toEqual(old);
    expect(applyAs(now('u'), commands.put.kind, put('a'))).toMatchObject({ ok: true });
  });

  it('needs no caller if a member proposes it', () => {
    enable();
    applyAs(now('u'), commands.put.kind, put('a'));
    const compaction = CompactionRequest.encode({ revision: 2, physical: false });
    expect(apply(commands.compactByPolicy.kind, compaction)).toMatchObject({ ok: true });
    expect(apply(commands.compact.kind, compaction)).toEqual({ ok: false, reason: 'user-empty' });
  });

  it('gives a first password only by its own command, so that old entries keep their result', () => {
    change(methods.userAdd, { name: 'c', options: { noPassword: true } });
    expect(change(methods.userChangePassword, { name: 'c', hashedPassword: 'hash' })).toEqual({ ok: true });
    expect(state.mvcc.auth.user('c')).toMatchObject({ noPassword: true, passwordHash: '' });
    const { kind, codec } = commands.givePassword;
    expect(apply(kind, codec.encode({ user: 'c', passwordHash: 'first' }))).toEqual({ ok: true });
    expect(apply(kind, codec.encode({ user: 'c', passwordHash: 'late' }))).toMatchObject({ ok: false });
    expect(state.mvcc.auth.user('c')).toMatchObject({ noPassword: false, passwordHash: 'first' });
  });

  it('grants no token for a password that may have changed since it was checked', () => {
    enable();
    const granted: unknown[] = [];
    state.on('token', (grant) => granted.push(grant));
    const grant = (revision: number): Uint8Array => encodeTokenGrant({ user: 'u', revision, hash: 'h' });
    const { revision } = state.mvcc.auth;
    change(methods.userChangePassword, { name: 'u', hashedPassword: 'another' }, now('root'));
    expect(apply(commands.grantToken.kind, grant(revision))).toEqual({ ok: false, reason: 'auth-old-revision' });
    const checkedAt = state.mvcc.auth.revision;
    change(methods.roleAdd, { name: 'more' }, now('root'));
    expect(apply(commands.grantToken.kind, grant(checkedAt))).toEqual({ ok: true, index });
    expect(granted).toEqual([{ user: 'u', revision: checkedAt, hash: 'h' }]);
  });
});

describe('an alarm', () => {
  const raise = (alarm: AlarmType): ApplyResult =>
    apply(commands.raiseAlarm.kind, AlarmRequest.encode({ action: AlarmAction.ACTIVATE, memberId: 7, alarm }));

  it('about space refuses commands that need space, and no others', () => {
    apply(commands.put.kind, put('a'));
    raise(AlarmType.NOSPACE);
    const refused = { ok: false, reason: 'no-space' };
    const txn = (op: object): Uint8Array => TxnRequest.encode(TxnRequest.create({ success: [op] }));
    expect(apply(commands.put.kind, put('a'))).toEqual(refused);
    expect(apply(commands.leaseGrant.kind, LeaseGrantRequest.encode({ id: 1n, ttl: 60 }))).toEqual(refused);
    const deletion = DeleteRangeRequest.create({ key: bytes('a') });
    expect(apply(commands.txn.kind, txn({ requestPut: PutRequest.create({ key: bytes('a') }) }))).toEqual(refused);
    expect(apply(commands.txn.kind, txn({ requestDeleteRange: deletion }))).toMatchObject({ ok: true });
    expect(apply(commands.deleteRange.kind, DeleteRangeRequest.encode(deletion))).toMatchObject({ ok: true });
    const compaction = CompactionRequest.encode({ revision: 2, physical: false });
    expect(apply(commands.compact.kind, compaction)).toMatchObject({ ok: true });
  });

  it('about space is cleared by the leader only if nobody but a member is known to have raised it', () => {
    const request = (memberId: number) => ({ action: AlarmAction.ACTIVATE, memberId, alarm: AlarmType.NOSPACE });
    const byMember = (memberId: number) =>
      apply(commands.raiseSpaceAlarm.kind, commands.raiseSpaceAlarm.codec.encode({ memberId }));
    const byOperator = (memberId: number) => apply(commands.changeAlarms.kind, AlarmRequest.encode(request(memberId)));
    for (const memberId of [1, 1, 2]) byMember(memberId);
    for (const memberId of [2, 3]) byOperator(memberId);
    raise(AlarmType.NOSPACE);
    raise(AlarmType.CORRUPT);
    for (const memberId of [2, 3, 7]) byMember(memberId);
    expect(apply(commands.clearSpaceAlarms.kind, new Uint8Array(0))).toMatchObject({ alarms: [{ memberId: 1 }] });
    expect(state.mvcc.alarms.list()).toEqual([
      ...[2, 3, 7].map((memberId) => ({ memberId, type: AlarmType.NOSPACE })),
      { memberId: 7, type: AlarmType.CORRUPT },
    ]);
  });

  it('about corruption refuses every change of keys and leases', () => {
    raise(AlarmType.CORRUPT);
    const refused = { ok: false, reason: 'corrupt' };
    expect(apply(commands.put.kind, put('a'))).toEqual(refused);
    const deletion = DeleteRangeRequest.encode(DeleteRangeRequest.create({ key: bytes('a') }));
    expect(apply(commands.deleteRange.kind, deletion)).toEqual(refused);
    expect(apply(commands.leaseGrant.kind, LeaseGrantRequest.encode({ id: 1n, ttl: 60 }))).toEqual(refused);
  });
});

describe('a deletion', () => {
  const range = (key: string, rangeEnd = '') => ({ key: bytes(key), rangeEnd: bytes(rangeEnd) });
  const op = (key: string, rangeEnd = '') => ({ requestDeleteRange: DeleteRangeRequest.create(range(key, rangeEnd)) });
  const numbered = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix}${10 + at}`);

  function announced(keys: readonly string[], request: Partial<TxnRequest> | DeleteRangeRequest): Deletion[] {
    for (const key of keys) apply(commands.put.kind, put(key));
    const deletions: Deletion[] = [];
    state.once('deletion', (deletion) => deletions.push(deletion));
    if ('key' in request) apply(commands.deleteRange.kind, DeleteRangeRequest.encode(request));
    else apply(commands.txn.kind, TxnRequest.encode(TxnRequest.create(request)));
    return [...deletions];
  }

  it('is announced from ten keys on', () => {
    const { requestDeleteRange } = op('a/', 'a0');
    expect(announced(numbered('a/', 9), requestDeleteRange)).toEqual([]);
    expect(announced(numbered('a/', 9), { success: [{ requestDeleteRange }] })).toEqual([]);
    expect(announced(numbered('a/', 10), requestDeleteRange)).toEqual([
      { user: '', count: 10, revision: 32, ranges: [{ key: 'a/', rangeEnd: 'a0' }], isWidened: false },
    ]);
  });

  it('of a transaction has the operations that ran and found keys, also nested ones', () => {
    const compare = [Compare.create({ key: bytes('b'), result: CompareResult.GREATER, version: 5 })];
    const requestTxn = TxnRequest.create({ compare, success: [op('c')], failure: [op('b')] });
    const success = [op('none'), op('a/', 'a0'), { requestTxn }];
    expect(announced([...numbered('a/', 9), 'b', 'c'], { success, failure: [op('c')] })).toMatchObject([
      { count: 10, ranges: [{ key: 'a/' }, { key: 'b', rangeEnd: '' }] },
    ]);
  });

  it('has one covering range if its own are too many or too long', () => {
    const keys = numbered('a/', 17);
    expect(announced(keys, { success: keys.toReversed().map((key) => op(key)) })).toMatchObject([
      { count: 17, ranges: [{ key: 'a/10', rangeEnd: 'a/27' }], isWidened: true },
    ]);
    const long = 'k'.repeat(100_000);
    expect(announced(numbered(`${long}/`, 10), op(`${long}/`, `${long}0`).requestDeleteRange)).toMatchObject([
      { ranges: [{ key: 'k'.repeat(512), rangeEnd: `${'k'.repeat(511)}l` }], isWidened: true },
    ]);
    expect(announced(numbered('m', 10), op(long, '\0').requestDeleteRange)).toMatchObject([
      { ranges: [{ key: 'k'.repeat(512), rangeEnd: '\0' }], isWidened: true },
    ]);
  });
});

describe('the table of permissions', () => {
  it('denies a permission that it does not contain, to root as well', () => {
    enable();
    const unknown = 'of another version' as 'admin';
    expect(authorize(state.mvcc, unknown, {}, now('u'))).toBe('permission-denied');
    expect(authorize(state.mvcc, unknown, {}, now('root'))).toBe('permission-denied');
    expect(authorize(state.mvcc, unknown, {}, null)).toBe('user-empty');
  });
});

describe('a command with its caller', () => {
  it('is decoded as it was encoded; an invalid one stops the member', () => {
    const long = { user: 'ü'.repeat(500), revision: 2 ** 52 };
    for (const caller of [null, { ...long, lasting: true }, { ...long, lasting: false }]) {
      const command = { kind: commands.put.kind, caller, request: put('a') };
      expect(decodeCallerEnvelope(encodeCallerEnvelope(command))).toEqual({ ...command, request: expect.anything() });
      expect(Buffer.from(decodeCallerEnvelope(encodeCallerEnvelope(command)).request)).toEqual(Buffer.from(put('a')));
    }
    expect(() => decodeCallerEnvelope(bytes('short'))).toThrow('command of a caller has 5 bytes');
    const member = encodeCallerEnvelope({ kind: commands.publishMember.kind, caller: null, request: put('a') });
    expect(() => apply(40, member)).toThrow('a caller proposed a command of kind 7');
  });
});
