/**
 * Waits until this member knows every change of access that was acknowledged before the call, without waiting for its
 * disk. A member that is far behind gets no entries either, so it asks the leader whether access has changed at all.
 */
import { AuthService, type AuthStatusResponse, etcdErrors, RpcError } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import { fromRaft } from '../member/errors.js';
import type { Member } from '../member/member.js';
import type { UnappliedCommands } from './unapplied-commands.js';

export const ACCESS_STATUS = AuthService.methods.authStatus;

export class AccessBarrier {
  readonly #member: Member;
  readonly #unapplied: UnappliedCommands;
  readonly #askLeader: (timeoutMs: number) => Promise<AuthStatusResponse>;

  constructor(
    member: Member,
    unapplied: UnappliedCommands,
    askLeader: (timeoutMs: number) => Promise<AuthStatusResponse>,
  ) {
    this.#member = member;
    this.#unapplied = unapplied;
    this.#askLeader = askLeader;
  }

  /** Throws RpcError. */
  async wait(call: Call, timeoutMs: number): Promise<void> {
    const caughtUp = this.#catchUp(call, timeoutMs).then(() => true);
    if (await withTimeout(caughtUp, this.#member.config.electionTimeoutMs / 2)) return;
    const isUnchanged = this.#askLeader(timeoutMs).then(
      (status) => this.#agreesWith(status),
      () => false,
    );
    if (!(await Promise.race([caughtUp, isUnchanged]))) await caughtUp;
  }

  /** The answer to a peer. It is current even if this member no longer leads. Throws RpcError. */
  async status(timeoutMs: number): Promise<AuthStatusResponse> {
    await this.#catchUp({ raw: null, timeoutMs }, timeoutMs);
    const { mvcc, ladder } = this.#member.state;
    if (ladder.migration.isClosed) throw RpcError.from(etcdErrors.notCapable);
    return { header: undefined, enabled: mvcc.auth.enabled, authRevision: mvcc.auth.revision };
  }

  #agreesWith({ enabled, authRevision }: AuthStatusResponse): boolean {
    const { auth } = this.#member.state.mvcc;
    return auth.enabled === enabled && auth.revision === authRevision;
  }

  async #catchUp(call: Call, timeoutMs: number): Promise<void> {
    await this.#member.node.commitBarrier({ timeoutMs }).catch((error: unknown) => {
      throw fromRaft(error);
    });
    if (!this.#unapplied.refresh() || this.#unapplied.mayChangeAccess)
      await this.#member.readBarrier({ ...call, timeoutMs });
  }
}
