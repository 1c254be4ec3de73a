/**
 * Sets up the user root from `--initial-root-password-file`. Every step goes through the log and is skipped if the state
 * already has it, so all members agree, and any voter continues where another one has stopped.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import type { AuthState, Caller } from '@understudy/mvcc';
import { AuthService, AuthUserAddRequest, AuthUserChangePasswordRequest } from '@understudy/protocol';
import { authChange, commands } from '@understudy/state-machine';
import { errorForReason } from '../member/errors.js';
import { awaitsRoot, ROOT } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import type { AuthDeps } from './auth-service.js';
import type { PasswordHash } from './password-hash.js';

const RETRY_MS = 1000;
const { methods } = AuthService;

const CALL = { raw: null, timeoutMs: undefined };
/** Refused once authentication is enabled, so a delayed step cannot undo what root has changed since. */
const ANONYMOUS = null;

export class InitialRoot {
  readonly #member: Member;
  readonly #passwords: PasswordHash;
  readonly #password: string;
  readonly stop: () => void;
  #isResetDue: boolean;
  /** Infinite during an attempt. */
  #nextAttemptAtMs = 0;
  #lastFailure = '';

  constructor({ member, passwords }: AuthDeps, password: string) {
    this.#member = member;
    this.#passwords = passwords;
    this.#password = password;
    this.#isResetDue = member.config.resetRootPassword;
    this.stop = repeat(member, member.config.heartbeatIntervalMs, () => this.#tick());
    if (!this.#auth.enabled && !awaitsRoot(member)) {
      member.logger.warn('authentication is disabled despite --initial-root-password-file; --require-auth enables it');
    }
  }

  /** A snapshot may replace it during any wait. */
  get #auth(): AuthState {
    return this.#member.state.mvcc.auth;
  }

  #tick(): void {
    const member = this.#member;
    if (!this.#isResetDue && !awaitsRoot(member)) return;
    const isVoter = member.state.confState.voters.includes(member.id);
    if (member.node.leader === 0 || !isVoter || member.isStateLost) return;
    if (performance.now() >= this.#nextAttemptAtMs) void this.#attempt();
  }

  async #attempt(): Promise<void> {
    const member = this.#member;
    this.#nextAttemptAtMs = Number.POSITIVE_INFINITY;
    try {
      // A member that has just joined or started may not know the current users.
      await member.readBarrier(CALL);
      if (awaitsRoot(member)) await this.#enable();
      if (this.#isResetDue) await this.#reset();
    } catch (error) {
      const { message } = error as Error;
      // A single failure is normal: another voter was first.
      member.logger[message === this.#lastFailure ? 'warn' : 'debug'](`could not set up the user root: ${message}`);
      this.#lastFailure = message;
    } finally {
      this.#nextAttemptAtMs = performance.now() + RETRY_MS;
    }
  }

  async #enable(): Promise<void> {
    const { requireAuth } = this.#member.config;
    if (requireAuth && this.#auth.user(ROOT)?.noPassword) {
      await this.#propose(authChange(methods.userDelete, { name: ROOT }), ANONYMOUS);
    }
    // Anybody may have created root while authentication was disabled.
    if (requireAuth || this.#auth.user(ROOT) === undefined) await this.#setPassword(ANONYMOUS);
    await this.#propose(authChange(methods.userGrantRole, { user: ROOT, role: ROOT }), ANONYMOUS);
    await this.#propose(authChange(methods.authEnable, {}), ANONYMOUS);
    this.#member.logger.info('created the user root, and enabled authentication');
  }

  async #reset(): Promise<void> {
    const member = this.#member;
    if (this.#auth.user(ROOT)?.noPassword) {
      const passwordHash = await this.#passwords.of(this.#password);
      // An older cluster refuses the command with the reason, and the next attempt follows.
      const result = await member.propose(commands.givePassword, { user: ROOT, passwordHash });
      if (!result.ok) throw errorForReason(result.reason);
    } else {
      // Only root may change its password. Like a token, this identity is refused if the password has changed meanwhile.
      await this.#setPassword({ user: ROOT, revision: this.#auth.revision, lasting: true });
    }
    member.logger.warn(
      'the password of root is reset; remove --reset-root-password, or the next start resets it again',
    );
    this.#isResetDue = false;
  }

  /** Creates root if necessary. A password that matches is left alone, since a change revokes root's tokens. */
  async #setPassword(identity: Caller | null): Promise<void> {
    const root = this.#auth.user(ROOT);
    if (root !== undefined && (await this.#passwords.matches(this.#password, root.passwordHash))) return;
    const fields = { name: ROOT, hashedPassword: await this.#passwords.of(this.#password) };
    const change =
      root === undefined
        ? authChange(methods.userAdd, AuthUserAddRequest.create(fields))
        : authChange(methods.userChangePassword, AuthUserChangePasswordRequest.create(fields));
    await this.#propose(change, identity);
  }

  async #propose(change: ReturnType<typeof authChange>, identity: Caller | null): Promise<void> {
    const result = await this.#member.propose(commands.changeAuth, change, { ...CALL, identity });
    if (!result.ok) throw errorForReason(result.reason);
  }
}
