// Leases: a lease has a time to live, and the keys attached to it are deleted when it ends.
import {
  type LeaseGrantResponse,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeResponse,
  LeaseService,
  type LeaseTimeToLiveResponse,
} from '@understudy/protocol';
import { EventEmitter } from 'events';
import type { Dispatcher } from '../calls/dispatcher.js';
import { known, leaseId, type Names, wrong } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, NO_OPTIONS, optionsOf } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import type { LeaseId } from '../kv/kv-requests.js';
import { type KeepAliveDeps, renewOnce } from './keep-alive.js';
import { LeaseKeeper, type LeaseKeeperOptions } from './lease-keeper.js';

export interface GrantOptions extends CallOptions {
  /** The id of the new lease. Default: the server chooses. */
  readonly id?: LeaseId | undefined;
}

const GRANT_OPTIONS: Names<GrantOptions> = { ...CALL_OPTIONS, id: true };

const KEEPER_OPTIONS: Names<LeaseKeeperOptions> = { ttl: true, signal: true };

export interface TimeToLiveOptions extends CallOptions {
  /** Also return the keys of the lease. */
  readonly keys?: boolean | undefined;
}

const TIME_TO_LIVE_OPTIONS: Names<TimeToLiveOptions> = { ...CALL_OPTIONS, keys: true };

const { methods } = LeaseService;

/** Grants, renews, revokes and lists leases. */
export class Leases {
  private readonly dispatcher: Dispatcher;
  private readonly deps: KeepAliveDeps;
  private readonly keepers: Set<LeaseKeeper>;
  // emits each new keeper, under the id of its lease; any number of locks may listen for one lease
  private readonly started = new EventEmitter<Record<string, [keeper: LeaseKeeper]>>().setMaxListeners(0);

  /** Not for applications: a `Client` creates the instances. */
  constructor(deps: KeepAliveDeps, keepers: Set<LeaseKeeper>) {
    this.dispatcher = deps.dispatcher;
    this.deps = deps;
    this.keepers = keepers;
  }

  /**
   * Creates a lease.
   * @param ttlSeconds whole seconds; the server may grant more
   * @throws ClientError FAILED_PRECONDITION if the id is taken
   */
  async grant(ttlSeconds: number, options: GrantOptions = NO_OPTIONS): Promise<LeaseGrantResponse> {
    if (ttlSeconds === undefined) throw wrong('ttlSeconds', ttlSeconds, 'a whole number');
    const request = { ttl: ttlSeconds, id: leaseId(options.id ?? 0n) };
    return await this.dispatcher.ask(methods.leaseGrant, request, options, GRANT_OPTIONS);
  }

  /** Ends a lease; its keys are deleted. @throws ClientError NOT_FOUND if it does not exist */
  async revoke(id: LeaseId, options: CallOptions = NO_OPTIONS): Promise<LeaseRevokeResponse> {
    return await this.dispatcher.ask(methods.leaseRevoke, { id: leaseId(id) }, options);
  }

  /** Renews a lease once. @throws ClientError NOT_FOUND if it does not exist */
  async keepAliveOnce(id: LeaseId, options: CallOptions = NO_OPTIONS): Promise<LeaseKeepAliveResponse> {
    const { answer } = await renewOnce(this.deps, leaseId(id), optionsOf(options, CALL_OPTIONS));
    if (answer.ttl > 0) return answer;
    throw new ClientError('NOT_FOUND', 'etcdserver: requested lease not found', { outcome: 'not-applied' });
  }

  /** Keeps a lease alive until the keeper is closed or the lease is lost. @throws ClientError INVALID_ARGUMENT */
  keepAlive(id: LeaseId, options: LeaseKeeperOptions = {}): LeaseKeeper {
    const end = (): void => void this.keepers.delete(keeper);
    const keeper = new LeaseKeeper(this.deps, leaseId(id), known(options, KEEPER_OPTIONS), end);
    this.keepers.add(keeper);
    this.started.emit(String(keeper.id), keeper);
    return keeper;
  }

  /** For `QueueEntry`: the keepers of this lease in this client. */
  keepersOf(id: bigint): LeaseKeeper[] {
    return [...this.keepers].filter((keeper) => keeper.id === id);
  }

  /**
   * For `QueueEntry`: calls back with each later keeper of this lease in this client.
   * @returns a function that removes the callback
   */
  onKeeper(id: bigint, callback: (keeper: LeaseKeeper) => void): () => void {
    this.started.on(String(id), callback);
    return () => void this.started.off(String(id), callback);
  }

  /** The remaining time of a lease, in seconds. `ttl` is -1 if the lease does not exist. */
  async timeToLive(id: LeaseId, options: TimeToLiveOptions = NO_OPTIONS): Promise<LeaseTimeToLiveResponse> {
    const request = { id: leaseId(id), keys: options.keys ?? false };
    return await this.dispatcher.ask(methods.leaseTimeToLive, request, options, TIME_TO_LIVE_OPTIONS);
  }

  /** The ids of all leases. */
  leases(options: CallOptions = NO_OPTIONS): Promise<LeaseLeasesResponse> {
    return this.dispatcher.ask(methods.leaseLeases, {}, options);
  }
}
