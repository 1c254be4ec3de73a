/**
 * etcdserverpb.Auth: users, roles, permissions and authentication. Passwords do not leave the member that received
 * them.
 */

import { checkPermission, type Mvcc, type UserRecord } from '@understudy/mvcc';
import {
  type AuthenticateRequest,
  type AuthenticateResponse,
  AuthService,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  etcdErrors,
  type MethodDescriptor,
  PermissionType,
  type ResponseHeader,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import { runFirstStep } from '@understudy/protocol/internal';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { authChange, commands, MAX_CALLER_NAME_BYTES } from '@understudy/state-machine';
import { withAnswerMemory } from '../member/answer-memory.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import type { Access } from './access.js';
import type { DenialLog } from './denial-log.js';
import { checkRootCanLogIn, checkTakesPassword } from './login-checks.js';
import type { PasswordHash } from './password-hash.js';
import { hashOfToken, newSecret, tokenOf } from './simple-tokens.js';

/** A password may change while it is checked; then it is checked again, at most so many times. */
const MAX_ATTEMPTS = 10;
const ROOT_ROLE = 'root';
/** The permission that etcd prints for the role root. */
export const EVERYTHING = { permType: PermissionType.READWRITE, key: new Uint8Array(0), rangeEnd: new Uint8Array([0]) };

export interface AuthDeps {
  readonly member: Member;
  readonly access: Access;
  readonly passwords: PasswordHash;
  readonly failedLogins: DenialLog;
}

export function addAuthService(table: ServiceTableBuilder, deps: AuthDeps): void {
  const { member, access, passwords } = deps;
  const { methods } = AuthService;
  const answer = (): { header: ResponseHeader } => ({ header: member.header() });
  const add = <I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    sealed: (request: I, call: Call) => Promise<I> = async (request) => request,
  ): void => {
    table.add(method, async (request, call) => {
      await change(member, method, await sealed(request, call), call);
      return answer() as unknown as O;
    });
  };
  add(methods.authEnable, async (request, call) => {
    await checkRootCanLogIn(member, access.jwt, call);
    return request;
  });
  add(methods.authDisable, async (request) => {
    if (!member.config.requireAuth) return request;
    const text =
      'understudy: authentication cannot be disabled while members run with --require-auth (Helm: auth.enabled)';
    throw new RpcError(StatusCode.FAILED_PRECONDITION, text, { outcome: 'not-applied' });
  });
  add(methods.userAdd, async (request, { signal }) => {
    if (Buffer.byteLength(request.name) > MAX_CALLER_NAME_BYTES) throw RpcError.from(etcdErrors.requestTooLarge);
    const hashedPassword = request.options?.noPassword === true ? '' : await passwords.of(request.password, signal);
    return AuthUserAddRequest.create({ ...request, password: '', hashedPassword });
  });
  add(methods.userDelete);
  table.add(methods.userChangePassword, async ({ name, password }, call) => {
    if (password === '') throw errorForReason('auth-management');
    const hashedPassword = await passwords.of(password, call.signal);
    await member.readBarrier(call);
    checkTakesPassword(member, name);
    const request = AuthUserChangePasswordRequest.create({ name, password: '', hashedPassword });
    await change(member, methods.userChangePassword, request, call);
    // Another caller may have replaced the user since the first check.
    checkTakesPassword(member, name);
    return answer();
  });
  add(methods.userGrantRole);
  add(methods.userRevokeRole);
  add(methods.roleAdd);
  add(methods.roleDelete);
  add(methods.roleGrantPermission, async (request) => {
    const reason = request.perm === undefined ? null : checkPermission(request.perm);
    if (reason !== null) throw errorForReason(reason);
    return request;
  });
  add(methods.roleRevokePermission);
  addReads(table, member);
  table.add(methods.authenticate, (request, call) => authenticate(deps, request, call));
}

function addReads(table: ServiceTableBuilder, member: Member): void {
  const { methods } = AuthService;
  // The lists may be long, and one barrier may release thousands of calls.
  const add = <I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    read: (auth: Mvcc['auth'], request: I) => O,
  ): void => {
    table.add(method, (request, call) =>
      withAnswerMemory(member.memory, call, async (memory) => {
        await member.readBarrier(call);
        return runFirstStep(call, () => {
          const answer = read(member.state.mvcc.auth, request);
          memory.demand(method.output.sizeOf(answer));
          return answer;
        });
      }),
    );
  };
  add(methods.authStatus, ({ enabled, revision }) => ({ header: member.header(), enabled, authRevision: revision }));
  add(methods.userGet, (auth, { name }) => {
    const user = auth.user(name);
    if (user === undefined) throw RpcError.from(etcdErrors.userNotFound);
    return { header: member.header(), roles: [...user.roles] };
  });
  add(methods.userList, (auth) => ({ header: member.header(), users: auth.userNames() }));
  add(methods.roleGet, (auth, { role }) => {
    const permissions = auth.permissions(role);
    if (permissions === undefined) throw RpcError.from(etcdErrors.roleNotFound);
    // The role root may do everything, whatever was granted to it.
    if (role === ROOT_ROLE) return { header: member.header(), perm: [EVERYTHING] };
    const perm = permissions.map(({ permType, key, rangeEnd }) => ({
      permType: permType as PermissionType,
      key,
      rangeEnd,
    }));
    return { header: member.header(), perm };
  });
  add(methods.roleList, (auth) => ({ header: member.header(), roles: auth.roleNames() }));
}

async function change<I extends object>(
  member: Member,
  method: MethodDescriptor<I>,
  request: I,
  call: Call,
): Promise<void> {
  const result = await member.propose(commands.changeAuth, authChange(method, request), call);
  if (!result.ok) throw errorForReason(result.reason);
}

async function authenticate(deps: AuthDeps, request: AuthenticateRequest, call: Call): Promise<AuthenticateResponse> {
  const { member, access } = deps;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    await member.readBarrier(call);
    const { revision } = member.state.mvcc.auth;
    await checkPassword(deps, request, call);
    // By the state of now, which may be another one, out of a snapshot.
    if (!member.state.mvcc.auth.stillProven(request.name, revision)) continue;
    const token =
      access.jwt === null
        ? await grantToken(member, request.name, revision)
        : signToken(access, { username: request.name, revision: member.state.mvcc.auth.revision });
    if (token !== null) return { header: member.header(), token };
  }
  throw RpcError.from(etcdErrors.authOldRevision);
}

/** Verifies a password against the users that this member knows now. Throws an RpcError. */
export async function checkPassword(
  { member, passwords, failedLogins }: AuthDeps,
  { name, password }: AuthenticateRequest,
  call: Call,
): Promise<void> {
  const { auth } = member.state.mvcc;
  if (!auth.enabled) throw RpcError.from(etcdErrors.authNotEnabled);
  const user: UserRecord | undefined = auth.user(name);
  if (user?.noPassword === true) {
    failedLogins.log(call, name, 'the user has no password');
    throw RpcError.from(etcdErrors.noPasswordUser);
  }
  if (await passwords.matches(password, user?.passwordHash, call.signal, name)) return;
  failedLogins.log(call, name, user === undefined ? 'there is no such user' : 'the password is wrong');
  throw RpcError.from(etcdErrors.authFailed);
}

/** Null if the password has changed before the token was applied. */
async function grantToken(member: Member, user: string, revision: number): Promise<string | null> {
  const secret = newSecret();
  const outcome = await member.propose(commands.grantToken, { user, revision, hash: hashOfToken(secret) });
  if (outcome.ok) return tokenOf(secret, outcome.index);
  if (outcome.reason !== 'auth-old-revision') throw errorForReason(outcome.reason);
  return null;
}

function signToken({ jwt }: Access, claims: { username: string; revision: number }): string {
  if (jwt?.canSign !== true) {
    throw new RpcError(StatusCode.FAILED_PRECONDITION, 'auth: token signing attempted with verify-only key', {
      retryable: true,
      outcome: 'not-applied',
    });
  }
  return jwt.sign(claims);
}
