// Chooses among the endpoints that do not vote, and keeps asking a voter which readers the cluster has. An endpoint that
// fails is suspended until it answers a probe. One that refuses a kind of read, as a plain learner does,
// gets no more of that kind on its connection.
import { KVService, LadderService, RangeRequest, RpcError, StatusCode } from '@understudy/protocol';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import type { FailureHint } from '../contracts/retry-policy.js';
import { inBackground } from '../runtime/timers.js';
import { takesTraffic } from './balancer.js';
import type { EndpointState, MemberIdentity, ReadKind } from './endpoint-state.js';

/** A linearizable read, which only a reader that is up to date answers. */
const PROBE = RangeRequest.create({ key: Uint8Array.of(0), countOnly: true });
/** Other errors, such as a missing permission, are about the probe and not about the reader. */
const NOT_SERVING: ReadonlySet<number> = new Set([
  StatusCode.UNAVAILABLE,
  StatusCode.DEADLINE_EXCEEDED,
  StatusCode.CANCELLED,
]);

export interface ListedReader extends MemberIdentity {
  readonly url: string;
}

interface ReadersDeps {
  readonly states: () => readonly EndpointState[];
  readonly random: () => number;
  /** Called when a voter has refused to list the readers. */
  readonly onRefused: (voter: EndpointState, error: RpcError) => void;
  /** Called with the client URLs of all readers. */
  readonly onListed: (readers: readonly ListedReader[]) => void;
}

export class Readers {
  /** Called when `pick` may have another result. */
  readonly listeners = new Set<() => void>();
  private readonly deps: ReadersDeps;
  private readonly options: ResolvedClientOptions;
  private readonly turns = new Map<ReadKind | 'list', number>();
  private timer: NodeJS.Timeout | undefined = undefined;
  private hasList = false;
  private hasAsked = false;
  private isListing = false;

  constructor(deps: ReadersDeps, options: ResolvedClientOptions) {
    this.deps = deps;
    this.options = options;
  }

  get takeWatches(): boolean {
    return this.options.readers === 'all';
  }

  /** Whether a voter is connected. */
  get hasFallback(): boolean {
    return this.deps.states().some(isOpenVoter);
  }

  /** Each kind counts by itself, from a random start, so that neither a pattern of calls nor many clients favour a reader. */
  nextTurn(kind: ReadKind | 'list'): number {
    const turn = this.turns.get(kind) ?? Math.floor(this.deps.random() * 2 ** 16);
    this.turns.set(kind, turn + 1);
    return turn;
  }

  /** The same turn gives the same endpoint while the same ones are usable. A suspension counts only with a fallback. */
  pick(kind: ReadKind, turn: number): EndpointState | undefined {
    const able = this.deps
      .states()
      .filter(({ open, role, refuses }) => open && role === 'learner' && !refuses.has(kind));
    const healthy = able.filter(({ isSuspended }) => !isSuspended);
    const usable = healthy.length > 0 || this.hasFallback ? healthy : able;
    return usable[turn % usable.length];
  }

  /** Records a failure that is the endpoint's fault, not the request's. */
  failed(state: EndpointState, kind: ReadKind, hint: FailureHint): void {
    if (hint === 'not-a-voter') state.refuses.add(kind);
    else state.isSuspended = true;
  }

  /** A connection is now in use. */
  opened(): void {
    if (this.options.readers === 'none') return;
    this.timer ??= inBackground(
      setInterval(() => {
        void this.list();
        for (const state of this.deps.states()) if (state.isSuspended && state.open) void this.probe(state);
        this.notify();
      }, this.options.roleRecheckMs),
    );
    if (!this.hasAsked) void this.list();
    this.notify();
  }

  close(): void {
    clearInterval(this.timer);
  }

  private notify(): void {
    for (const listener of this.listeners) listener();
  }

  private async probe(state: EndpointState): Promise<void> {
    try {
      await state.connection?.ask(KVService.methods.range, PROBE, this.options.dialTimeoutMs);
    } catch (error) {
      if (!(error instanceof RpcError) || NOT_SERVING.has(error.code)) return;
    }
    state.isSuspended = false;
    this.notify();
  }

  private async list(): Promise<void> {
    if (this.isListing) return;
    const voters = this.deps.states().filter(isOpenVoter);
    const voter = voters[this.nextTurn('list') % voters.length];
    if (voter?.connection === undefined) return;
    this.hasAsked = true;
    this.isListing = true;
    // Without an answer, the known readers stay until the next attempt.
    const view = await voter.connection
      .ask(LadderService.methods.memberView, {}, this.options.timeoutMs)
      .catch((error: unknown) => {
        if (error instanceof RpcError) this.deps.onRefused(voter, error);
        return undefined;
      });
    this.isListing = false;
    // A voter without a leader may have an outdated list.
    if (view?.header === undefined || (view.leader === 0 && this.hasList)) return;
    const { clusterId } = view.header;
    const readers = view.members.filter(({ role }) => role === 'reader');
    this.hasList = true;
    this.deps.onListed(
      readers.flatMap(({ id, clientUrls }) => clientUrls.map((url) => ({ url, clusterId, memberId: id }))),
    );
  }
}

function isOpenVoter({ open, role }: EndpointState): boolean {
  return open && takesTraffic(role);
}
