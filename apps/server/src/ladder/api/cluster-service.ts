/**
 * etcdserverpb.Cluster: an operator's commands on members, with etcd's texts and errors. The leader checks them, and
 * other members forward them. A new voter begins as a learner, and is listed as one, until it is in sync; with
 * `--new-member=voter` it votes at once, as in etcd.
 */
import { once } from 'node:events';
import { type Automation, RefusedChange } from '@understudy/cluster/internal/ladder';
import { Leadership } from '@understudy/cluster/internal/machine';
import { canonicalUrl } from '@understudy/cluster/internal/peers';
import { isLearner } from '@understudy/cluster/internal/tables';
import type { RefusalReason } from '@understudy/membership';
import {
  ClusterService,
  etcdErrors,
  type MemberAddRequest,
  type MemberAddResponse,
  type MemberListRequest,
  type MemberListResponse,
  type Member as MemberMessage,
  RpcError,
  type RpcStatus,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';

interface MembersAnswer {
  readonly header: MemberListResponse['header'];
  readonly members: MemberMessage[];
}

export function addClusterService(
  table: ServiceTableBuilder,
  member: Member,
  leader: LeaderCalls,
  commands: Automation['commands'],
): void {
  const service = new ClusterAnswers(member, commands);
  const { methods } = ClusterService;
  const remove = leader.add(methods.memberRemove, ({ id }, call) => service.after(() => commands.remove(id, call)));
  table.add(methods.memberList, (request, call) => service.list(request, call));
  table.add(
    methods.memberAdd,
    leader.add(methods.memberAdd, (request, call) => service.add(request, call)),
  );
  table.add(methods.memberRemove, async (request, call) => {
    try {
      return await remove(request, call);
    } catch (error) {
      // A removed member may lose its connections before it gets the answer; its own state tells it that it was
      // removed.
      if (request.id === member.id && (await service.seesItselfRemoved())) return service.answer();
      throw error;
    }
  });
  table.add(
    methods.memberUpdate,
    leader.add(methods.memberUpdate, ({ id, peerUrls }, call) =>
      service.after(() => commands.update(id, canonicalPeerUrls(peerUrls), call)),
    ),
  );
  table.add(
    methods.memberPromote,
    leader.add(methods.memberPromote, ({ id }, call) => service.promote(id, call)),
  );
}

class ClusterAnswers {
  readonly #member: Member;
  readonly #commands: Automation['commands'];
  /** A refusal does not pass through the log. */
  readonly #leadership: Leadership;

  constructor(member: Member, commands: Automation['commands']) {
    this.#member = member;
    this.#commands = commands;
    this.#leadership = new Leadership(member);
  }

  async list(request: MemberListRequest, call: Call): Promise<MemberListResponse> {
    if (request.linearizable) await this.#member.readBarrier(call);
    else await this.#hearOfAuthentication(call);
    return this.answer();
  }

  /**
   * This member may not have learned yet that authentication was enabled. Without a leader, its present state gives the
   * answer.
   */
  async #hearOfAuthentication({ timeoutMs = Number.POSITIVE_INFINITY }: Call): Promise<void> {
    const { state, node, config } = this.#member;
    if (state.mvcc.auth.enabled || node.leader === 0) return;
    const waits = Math.min(timeoutMs / 2, config.electionTimeoutMs);
    await this.#member.readBarrier({ raw: null, timeoutMs: waits }).catch(() => undefined);
  }

  async add(request: MemberAddRequest, call: Call): Promise<MemberAddResponse> {
    const peerUrls = canonicalPeerUrls(request.peerUrls);
    const role = request.isLearner ? 'learner' : this.#member.config.newMember;
    await this.#leadership.confirm();
    const id = await inEtcdWords(() => this.#commands.add({ role, peerUrls, ...provisionalName(request.name) }, call));
    const { header, members } = this.answer();
    return { header, member: members.find((candidate) => candidate.id === id), members };
  }

  promote(id: number, call: Call): Promise<MembersAnswer> {
    return this.after(async () => {
      if (!(await this.#commands.promote(id, call))) throw RpcError.from(etcdErrors.memberNotLearner);
    });
  }

  async after(command: () => Promise<void>): Promise<MembersAnswer> {
    await this.#leadership.confirm();
    await inEtcdWords(command);
    return this.answer();
  }

  /** Waits for the change, at most an election timeout. */
  async seesItselfRemoved(): Promise<boolean> {
    const { id, state, config } = this.#member;
    if (!state.members.wasRemoved(id)) {
      const signal = AbortSignal.timeout(config.electionTimeoutMs);
      await once(state, 'members', { signal }).catch(() => undefined);
    }
    return state.members.wasRemoved(id);
  }

  answer(): MembersAnswer {
    const { state } = this.#member;
    const members = state.members.list().map(({ id, name, peerUrls: urls, clientUrls }) => ({
      id,
      name,
      peerUrls: [...urls],
      clientUrls: [...clientUrls],
      isLearner: isLearner(state.confState, id),
    }));
    // As etcd's: members are no part of the state that revisions count.
    return { header: this.#member.header(0), members };
  }
}

/** Normalizes URLs for comparison: scheme, host and port, sorted. Throws if one is no http URL with a port. */
export function canonicalPeerUrls(urls: readonly string[]): string[] {
  return urls
    .map((text) => {
      const url = URL.canParse(text) ? new URL(text) : null;
      if (url === null || !/^https?:$/.test(url.protocol) || url.pathname !== '/')
        throw RpcError.from(etcdErrors.memberBadUrls);
      return canonicalUrl(url);
    })
    .sort();
}

/** The error is etcd's; the exact reason is in the log. */
async function inEtcdWords<T>(command: () => Promise<T>): Promise<T> {
  try {
    return await command();
  } catch (error) {
    if (!(error instanceof RefusedChange)) throw error;
    throw RpcError.from(STATUS_BY_REASON[error.reason], { cause: error });
  }
}

export const STATUS_BY_REASON: Readonly<Record<RefusalReason, RpcStatus>> = {
  'not-found': etcdErrors.memberNotFound,
  'id-exists': etcdErrors.memberExists,
  'peer-urls-invalid': etcdErrors.memberBadUrls,
  'peer-url-exists': etcdErrors.peerUrlExists,
  'too-many-learners': etcdErrors.tooManyLearners,
  'too-many-readers': etcdErrors.tooManyLearners,
  'not-enough-started': etcdErrors.memberNotEnoughStarted,
  unhealthy: etcdErrors.unhealthy,
  'last-voter': etcdErrors.memberNotEnoughStarted,
  needed: etcdErrors.memberNotEnoughStarted,
  stopping: etcdErrors.memberNotEnoughStarted,
  withdrawn: etcdErrors.memberNotEnoughStarted,
  'not-learner': etcdErrors.memberNotLearner,
  silent: etcdErrors.learnerNotReady,
  'in-snapshot': etcdErrors.learnerNotReady,
  probing: etcdErrors.learnerNotReady,
  lagging: etcdErrors.learnerNotReady,
  recovering: etcdErrors.learnerNotReady,
  'not-voter': etcdErrors.memberNotFound,
  replacing: etcdErrors.memberExists,
  'no-standby': etcdErrors.memberNotEnoughStarted,
  'two-voters': etcdErrors.memberNotEnoughStarted,
};

const MAX_NAME_LENGTH = 256;

/** The field of a new member's record for the name in a request, which etcd's clients do not send. */
export function provisionalName(name: string | undefined): { readonly addedAs?: string } {
  return name ? { addedAs: name.slice(0, MAX_NAME_LENGTH) } : {};
}
