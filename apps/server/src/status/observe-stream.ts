/**
 * One stream of observations. Its user is checked against the users that this member knows, so it needs no quorum; such
 * a login gives no token, and so allows nothing but this stream. The check is repeated before each message, and never
 * with users that are older than those of the leader whose view the message has.
 */
import {
  etcdErrors,
  type Observation,
  type ObserveRequest,
  ObserverService,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { type AuthDeps, checkPassword } from '../auth/auth-service.js';
import type { AnswerStream } from '../dispatch/answer-stream.js';
import { maySeeClients, observationFor } from './client-visibility.js';
import type { Feed } from './feed.js';
import type { LargestPrefixes } from './largest-prefixes.js';
import { quorumTimeoutMs } from './quorum-timeout.js';

export interface ObserveStreamDeps extends AuthDeps {
  readonly feed: Feed;
  readonly prefixes: LargestPrefixes;
}

/** How long this member waits for newer users, if it has a leader. */
const MIN_CATCH_UP_MS = 2000;

export async function serveObserver(
  deps: ObserveStreamDeps,
  request: ObserveRequest,
  call: Call,
  stream: AnswerStream<ObserveRequest, Observation>,
): Promise<void> {
  const { member, feed, prefixes } = deps;
  await member.replay.wait();
  const login = new Login(deps, request, call);
  await login.demand();
  const leave = feed.join();
  try {
    for (let sent = 0; ;) {
      const { version, update, whole } = await feed.after(sent);
      if (stream.closed) return;
      if (maySeeClients(member, login.user)) await prefixes.prepare(update);
      await login.demand(update.state?.authRevision);
      // A stream that has missed an update begins again.
      const message = sent > 0 && version === sent + 1 ? update : whole;
      const { user } = login;
      const hasCapacity = stream.send(
        maySeeClients(member, user) ? prefixes.addTo(message) : observationFor(member, user, message),
      );
      sent = version;
      if (!hasCapacity) await stream.drained();
    }
  } finally {
    leave();
  }
}

class Login {
  readonly #deps: AuthDeps;
  readonly #request: ObserveRequest;
  readonly #call: Call;
  /** The revision of users and roles, when the password was found correct; null before that. */
  #provenAt: number | null = null;

  constructor(deps: AuthDeps, request: ObserveRequest, call: Call) {
    this.#deps = deps;
    this.#request = request;
    this.#call = call;
  }

  /** Undefined unless it was authenticated. */
  get user(): string | undefined {
    return this.#provenAt === null ? this.#call.identity?.user : this.#request.user;
  }

  /** Throws an RpcError unless the caller is a user, or none is needed. */
  async demand(leadersRevision = 0): Promise<void> {
    if (leadersRevision > this.#deps.access.revision && !(await this.#catchUp())) {
      const text = 'understudy: this member is still catching up, and cannot authenticate users yet';
      throw new RpcError(StatusCode.UNAVAILABLE, text, { retryable: true, outcome: 'not-applied' });
    }
    try {
      await this.#check();
    } catch (error) {
      const { revision } = this.#deps.access;
      const isNews = (await this.#catchUp()) && (this.#deps.access.revision !== revision || this.#request.user === '');
      if (!isNews) throw error;
      await this.#check();
    }
  }

  /** False if no leader answers. */
  async #catchUp(): Promise<boolean> {
    const { member, access } = this.#deps;
    if (member.node.leader === 0) return false;
    return access.catchUp({ timeoutMs: quorumTimeoutMs(member, MIN_CATCH_UP_MS) }).then(
      () => true,
      () => false,
    );
  }

  async #check(): Promise<void> {
    const { member, access } = this.#deps;
    const { user: name, password } = this.#request;
    if (name === '') return access.checkOngoing(ObserverService.methods.observe, {}, this.#call);
    const isAdmitted = (): boolean => {
      const { auth } = member.state.mvcc;
      return !auth.enabled || (this.#provenAt !== null && auth.stillProven(name, this.#provenAt));
    };
    if (isAdmitted()) return;
    const { revision } = member.state.mvcc.auth;
    await checkPassword(this.#deps, { name, password }, this.#call);
    this.#provenAt = revision;
    if (!isAdmitted()) throw RpcError.from(etcdErrors.authFailed);
  }
}
