/** The lease logic of three members on vitest's fake time. Their log is a list, and an entry is applied everywhere at once. */
import { EventEmitter } from 'node:events';
import type { Mvcc } from '@understudy/mvcc';
import { etcdErrors, RpcError } from '@understudy/protocol';
import { ApplyCounts, applyCommand, type Command, encodeEntry, LadderTable } from '@understudy/state-machine';
import { LeaseCheckpoints } from '../../src/lease/lease-checkpoints.js';
import { LeaseExpiry } from '../../src/lease/lease-expiry.js';
import { Member } from '../../src/member/member.js';
import { createLogger } from '../../src/telemetry/logger.js';
import { openMemoryMvcc } from '../memory-mvcc.js';

const COMMIT_MS = 5;
const CONFIG = { electionTimeoutMs: 1000, heartbeatIntervalMs: 100, maxRequestBytes: 1024 ** 2 };
const ignore = (): void => undefined;
const OBSERVERS = { counts: new ApplyCounts(), listener: { changed: ignore, granted: ignore, deleted: ignore } };

interface Running {
  readonly node: EventEmitter & { isLeader: boolean; leader: number; term: number };
  readonly state: { readonly mvcc: Mvcc; readonly applied: { term: number } };
  readonly checkpoints: LeaseCheckpoints;
  readonly expiry: LeaseExpiry;
}

export class LeaseCluster {
  readonly log: { readonly term: number; readonly data: Uint8Array }[] = [];
  readonly members: Running[] = [];
  #leader: Running | undefined;
  #term = 0;

  private constructor(readonly version: number) {
    setInterval(() => {
      for (const { node } of this.members) node.emit('tick', 0);
    }, CONFIG.heartbeatIntervalMs);
  }

  static async start(version = 3, size = 3): Promise<LeaseCluster> {
    const cluster = new LeaseCluster(version);
    for (let place = 0; place < size; place++) await cluster.restart(place);
    cluster.elect(0);
    return cluster;
  }

  get leader(): Running {
    return this.#leader as Running;
  }

  /** The member forgets all but the log. */
  async restart(place: number): Promise<void> {
    this.members[place]?.expiry.stop();
    const readBarrier = () => new Promise(ignore);
    const node = Object.assign(new EventEmitter(), { isLeader: false, leader: 0, term: this.#term, readBarrier });
    const { mvcc } = await openMemoryMvcc();
    const state = { mvcc, version: this.version, applied: { term: 0 }, ladder: new LadderTable(), on: () => undefined };
    for (const entry of this.log) apply(entry, state);
    const propose = async (command: Command, request: object, { leaderTerm }: { leaderTerm?: number } = {}) => {
      await new Promise((resolve) => setTimeout(resolve, COMMIT_MS));
      const leads = node.isLeader && leaderTerm === this.#term;
      if (leaderTerm !== undefined && !leads) throw RpcError.from(etcdErrors.notLeader);
      this.commit(command, request);
    };
    const logger = createLogger('n', 'silent', 'json');
    const { supports } = Member.prototype;
    const member = { node, state, config: CONFIG, logger, propose, supports } as unknown as Member;
    const checkpoints = new LeaseCheckpoints(member);
    this.members[place] = { node, state, checkpoints, expiry: new LeaseExpiry(member, checkpoints) };
  }

  /** Null: nobody leads. Without `commits`, the entry of the new term is not applied yet. */
  elect(place: number | null, commits = true): void {
    this.#term += 1;
    if (place !== null) this.#leader = this.members[place];
    for (const leader of [null, place]) {
      this.members.forEach(({ node, state, expiry }, own) => {
        Object.assign(node, { term: this.#term, leader: leader === null ? 0 : leader + 1, isLeader: own === leader });
        if (commits) state.applied.term = this.#term;
        expiry.leadershipChanged();
      });
    }
  }

  /** For each lease its TTL, or null if the renewal cannot be confirmed yet. */
  renew(ids: readonly bigint[]): (number | null)[] {
    const { checkpoints } = this.leader;
    const ttls = ids.map((id) => checkpoints.renew(id, performance.now()));
    checkpoints.storeDue();
    return ttls;
  }

  commit<Request extends object>(command: Command<Request>, request: Request): void {
    const entry = { term: this.#term, data: encodeEntry(command, command.codec.encode(request)) };
    this.log.push(entry);
    for (const { state } of this.members) apply(entry, state);
  }
}

function apply(entry: LeaseCluster['log'][number], state: object): void {
  applyCommand({ index: 1, ...entry, local: undefined }, state as never, OBSERVERS);
}
