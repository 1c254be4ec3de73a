/**
 * Authentication, and the first of the two permission checks: when a call arrives. The second one, with the same rules,
 * is made when the command is applied. While authentication is off, there are no checks and tokens are ignored.
 */
import type { Caller } from '@understudy/mvcc';
import { etcdErrors, type MethodDescriptor, RpcError, StatusCode } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { authorize } from '@understudy/state-machine';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import type { Jwt } from './jwt.js';
import { Revocation } from './revocation.js';
import { SimpleTokens } from './simple-tokens.js';

/** How long a refusal waits for the latest users, roles and tokens. */
const NEWS_WAIT_MS = 5000;
/** While authentication is off; revisions of users and roles are greater. */
const NOBODY_ASKED = 0;

export class Access {
  readonly #member: Pick<Member, 'state' | 'readBarrier'>;
  /** Null: tokens are simple. */
  readonly jwt: Jwt | null;
  readonly tokens: SimpleTokens;
  readonly revocation = new Revocation(() => this.#auth);

  constructor(member: Pick<Member, 'state' | 'readBarrier'>, jwt: Jwt | null, tokenTtlMs: number) {
    this.#member = member;
    this.jwt = jwt;
    this.tokens = new SimpleTokens(tokenTtlMs);
    member.state.on('token', (grant) => this.tokens.granted(grant, performance.now()));
  }

  get #auth() {
    return this.#member.state.mvcc.auth;
  }

  /**
   * Changes with everything that may change a decision: users, roles, permissions, and whether authentication is on.
   */
  get revision(): number {
    return this.#auth.enabled ? this.#auth.revision : NOBODY_ASKED;
  }

  /**
   * Throws an RpcError if the caller has no permission, as far as this member knows. Identifies the caller if
   * necessary.
   */
  check(method: Pick<MethodDescriptor, 'permission'>, request: object, call: Call): void {
    if (!this.#auth.enabled) return;
    call.identity ??= this.#identify(call);
    const { identity } = call;
    this.#checkKnown(method, request, identity?.lasting === true ? this.#provenNow(identity.user) : identity);
    this.revocation.admitted(call);
  }

  /**
   * Like `check`, but an outdated state refuses nobody: a refusal is final only when this member has everything that
   * was acknowledged before the call. Also rejects if it cannot find out.
   */
  async demand(method: Pick<MethodDescriptor, 'permission'>, request: object, call: Call): Promise<void> {
    try {
      this.check(method, request, call);
    } catch {
      await this.catchUp(call);
      this.check(method, request, call);
    }
  }

  /**
   * Like `check`, for a stream that continues: a caller that was identified once stays identified, even if its token
   * has expired. `Revocation` ends the stream if its login is revoked.
   */
  checkOngoing(method: Pick<MethodDescriptor, 'permission'>, request: object, call: Call): void {
    if (!this.#auth.enabled) return;
    call.identity ??= this.#identify(call);
    this.#checkKnown(method, request, call.identity === null ? null : this.#provenNow(call.identity.user));
    this.revocation.admitted(call);
  }

  /** For a stream that any caller may open. A client ends a watch that is refused, but opens a failed stream elsewhere. */
  checkOpening(call: Call): void {
    if (this.#auth.enabled && (call.token ?? '') === '') refuseUnacceptedLogin(call);
  }

  /** Resolves once this member knows the users and roles that were acknowledged before the call. */
  catchUp({ timeoutMs = NEWS_WAIT_MS }: Pick<Call, 'timeoutMs'>): Promise<void> {
    return this.#member.readBarrier({ raw: null, timeoutMs: Math.min(timeoutMs, NEWS_WAIT_MS) });
  }

  #checkKnown({ permission }: Pick<MethodDescriptor, 'permission'>, request: object, caller: Caller | null): void {
    const reason = authorize(this.#member.state.mvcc, permission, request, caller);
    if (reason !== null) throw errorForReason(reason);
  }

  /** Null if the call has no credentials. Throws `invalid auth token`. */
  #identify(call: Call): Caller | null {
    if (call.token === undefined || call.token === '') {
      refuseUnacceptedLogin(call);
      return call.commonName === undefined ? null : this.#provenNow(call.commonName);
    }
    const token = call.token.replace(/^Bearer /i, '');
    return this.jwt === null ? this.#fromSimple(token) : this.#fromJwt(this.jwt, token);
  }

  #fromJwt(jwt: Jwt, token: string): Caller {
    const claims = jwt.verify(token);
    if (claims === null) throw RpcError.from(etcdErrors.invalidAuthToken);
    if (claims.revision === NOBODY_ASKED) throw RpcError.from(etcdErrors.userEmpty);
    return { user: claims.username, revision: claims.revision, lasting: false };
  }

  #fromSimple(token: string): Caller {
    const user = this.tokens.userOf(token, this.#auth, performance.now());
    if (user === null) throw RpcError.from(etcdErrors.invalidAuthToken);
    return this.#provenNow(user);
  }

  #provenNow(user: string): Caller {
    return { user, revision: this.#auth.revision, lasting: true };
  }
}

/** The code makes the client try another endpoint, where it can show its certificate itself. */
function refuseUnacceptedLogin({ loginRefusal }: Call): void {
  if (loginRefusal === undefined) return;
  throw new RpcError(StatusCode.UNAVAILABLE, loginRefusal, { retryable: true, outcome: 'not-applied' });
}
