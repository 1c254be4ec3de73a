/** A member's lease service on real state, with a Raft node that the test controls. Needs vitest's fake timers. */
import { EventEmitter } from 'node:events';
import type { Mvcc } from '@understudy/mvcc';
import { type LeaseKeepAliveResponse, LeaseService, type MethodDescriptor, type RpcError } from '@understudy/protocol';
import { ServiceTableBuilder } from '@understudy/rpc-server';
import { ApplyCounts, applyCommand, type Command, encodeEntry, LadderTable } from '@understudy/state-machine';
import { Access } from '../../src/auth/access.js';
import { Dispatcher } from '../../src/dispatch/dispatcher.js';
import { LeaderCalls } from '../../src/dispatch/leader-calls.js';
import { LeaseCheckpoints } from '../../src/lease/lease-checkpoints.js';
import { addLeaseService } from '../../src/lease/lease-service.js';
import { Member } from '../../src/member/member.js';
import { RpcCounts } from '../../src/telemetry/rpc-counts.js';

const ignore = (): void => undefined;
const OBSERVERS = { counts: new ApplyCounts(), listener: { changed: ignore, granted: ignore, deleted: ignore } };
const KEEP_ALIVE = LeaseService.methods.leaseKeepAlive as unknown as MethodDescriptor;

export class RenewalMember {
  readonly node = Object.assign(new EventEmitter(), {
    isLeader: false,
    leader: 1,
    term: 2,
    appliedIndex: 0,
    commitBarrier: async (): Promise<unknown> => undefined,
    callPeer: (_to: number, _body: Uint8Array) => new Promise<Uint8Array>(ignore),
    scanUnapplied: (afterIndex: number, visit: (data: Uint8Array, index: number) => void): boolean => {
      for (let at = Math.max(afterIndex, this.node.appliedIndex); at < this.#log.length; at++) {
        visit(this.#log[at] as Uint8Array, at + 1);
      }
      return true;
    },
  });
  readonly calls: LeaderCalls;
  readonly #log: Uint8Array[] = [];
  readonly #state: object;
  readonly #dispatcher: Dispatcher;
  #awaitingDisk: (() => void)[] = [];

  constructor(readonly mvcc: Mvcc) {
    const whenWhole = async (read: (state: Mvcc) => object) => read(mvcc);
    this.#state = Object.assign(new EventEmitter(), { mvcc, whenWhole, ladder: new LadderTable() });
    const member = {
      node: this.node,
      state: this.#state,
      config: { electionTimeoutMs: 1000, maxRequestBytes: 1024, initialRootPassword: null },
      metrics: { counts: { leasesRenewed: 0 }, rpcs: new RpcCounts() },
      memory: { maxAnswerBytes: Number.POSITIVE_INFINITY },
      replay: { over: true },
      convertError: Member.prototype.convertError,
      findings: { isWithheld: () => false, identity: { secondLeader: null } },
      header: ignore,
      supports: () => true,
      readBarrier: () => this.node.commitBarrier().then(() => this.#applied()),
      propose: (command: Command, request: object) => this.commit(command, request).#applied(),
    } as unknown as Member;
    const table = new ServiceTableBuilder();
    const access = new Access(member, null, 60_000);
    this.calls = new LeaderCalls(member);
    addLeaseService(table, member, this.calls, access, new LeaseCheckpoints(member));
    this.#dispatcher = new Dispatcher(member, table, access, this.calls);
  }

  /** The command stays unapplied until `apply`, as behind a stalled disk. */
  commit<Request extends object>(command: Command<Request>, request: Request, user?: string): this {
    const caller = user === undefined ? undefined : { user, revision: this.mvcc.auth.revision, lasting: true };
    this.#log.push(encodeEntry(command, command.codec.encode(request), caller));
    return this;
  }

  apply(): void {
    for (const data of this.#log.slice(this.node.appliedIndex)) {
      const entry = { index: ++this.node.appliedIndex, term: this.node.term, data, local: undefined };
      applyCommand(entry, this.#state as never, OBSERVERS);
    }
    for (const resolve of this.#awaitingDisk) resolve();
    this.#awaitingDisk = [];
  }

  /** Opens a keep-alive stream. `answers` collects TTLs, and the text of the error that ends it. */
  renew(ids: readonly bigint[], commonName?: string) {
    const answers: (number | string)[] = [];
    const sink = {
      send: (response: object) => answers.push((response as LeaseKeepAliveResponse).ttl) > 0,
      end: (error: unknown) => answers.push((error as RpcError).text),
    };
    const stream = this.#dispatcher.stream(KEEP_ALIVE, sink, { raw: null, timeoutMs: undefined, commonName });
    for (const id of ids) stream.onMessage({ id });
    return { answers, stream };
  }

  async #applied(): Promise<void> {
    if (this.node.appliedIndex < this.#log.length)
      await new Promise<void>((resolve) => this.#awaitingDisk.push(resolve));
  }
}
