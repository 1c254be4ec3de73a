// Observations of the cluster. Each reads from one machine, and finds another if that one fails: endpoints are tried one
// shortly after the other, and the first that sends a state is kept. If that machine stays without a leader, it may be
// cut off from the rest, so the others are asked too, and one that has a leader takes over.
import { etcdErrorName } from '@understudy/protocol';
import { linkSignals, onAbort } from '@understudy/waiting';
import { type Endpoint, offeredEndpoint, parseEndpoint } from '../connections/endpoint.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import { known, type Names, text, wrong } from '../contracts/arguments.js';
import type { CallOptions } from '../contracts/call-options.js';
import { abortedError, ClientError, closedError, invalidArgument } from '../contracts/client-error.js';
import { checkNumber, MAX_TIMEOUT_MS, type ResolvedClientOptions } from '../contracts/client-options.js';
import { type ClusterPicture, nextPicture } from './cluster-picture.js';
import { type LinkDeps, type LinkEvents, ObservationLink } from './observation-link.js';

/** `timeoutMs` limits the wait for the first `ClusterPicture`. Setting `endpoint` disables failover. */
export type PictureOptions = Omit<CallOptions, 'retry'>;

interface ObserversDeps extends LinkDeps {
  readonly pool: Pick<EndpointPool, 'endpointNames' | 'isSecure' | 'identity'>;
  readonly random: () => number;
}

interface Failure {
  readonly atMs: number;
  readonly error: ClientError;
  /** The cluster that answered there; 0 if none did. */
  readonly clusterId: number;
}

const PICTURE_OPTIONS: Names<PictureOptions> = { timeoutMs: true, endpoint: true, signal: true };
const NOT_APPLIED = { outcome: 'not-applied', retryable: true } as const;
/** Until the next endpoint is tried too. */
const STAGGER_MS = 150;
/** Until an endpoint that has failed is tried again. */
const AGAIN_MS = 1000;
/** A machine without a leader for longer is not just waiting for an election. */
const CUT_OFF_MS = 3000;
/** Every machine would say the same. */
const REFUSED_LOGINS: ReadonlySet<string | undefined> = new Set([
  'authFailed',
  'authOldRevision',
  'invalidAuthToken',
  'noPasswordUser',
  'permissionDenied',
  'userEmpty',
]);

export class Observers {
  private readonly deps: ObserversDeps;
  private readonly options: ResolvedClientOptions;
  private readonly closing = new AbortController();

  constructor(deps: ObserversDeps, options: ResolvedClientOptions) {
    this.deps = deps;
    this.options = options;
  }

  async *observe(options: PictureOptions): AsyncGenerator<ClusterPicture, void, undefined> {
    const { signal, endpoint, timeoutMs = this.options.timeoutMs } = known(options, PICTURE_OPTIONS);
    if (signal !== undefined && typeof signal?.addEventListener !== 'function') {
      throw wrong('signal', signal, 'an AbortSignal');
    }
    checkNumber('timeoutMs', timeoutMs, 1, MAX_TIMEOUT_MS);
    const pinned = endpoint === undefined ? undefined : endpointOf(text('endpoint', endpoint));
    if (this.closing.signal.aborted) throw closedError();
    if (signal?.aborted === true) return;
    const ending = linkSignals(signal, this.closing.signal);
    const observer = new Observer(this.deps, this.options, pinned, timeoutMs);
    onAbort(ending.signal, () => observer.close());
    try {
      for (let next = await observer.next(); next !== undefined; next = await observer.next()) yield next;
    } finally {
      ending.abort();
      ending.unlink();
    }
  }

  async first(options: PictureOptions): Promise<ClusterPicture> {
    for await (const picture of this.observe(options)) return picture;
    const { signal } = options;
    throw signal?.aborted === true ? abortedError(signal, 'not-applied', undefined) : closedError();
  }

  close(): void {
    this.closing.abort();
  }
}

class Observer implements LinkEvents {
  private readonly deps: ObserversDeps;
  private readonly options: ResolvedClientOptions;
  private readonly pinned: Endpoint | undefined;
  // by URL; only one while confirmed pictures arrive
  private readonly links = new Map<string, ObservationLink>();
  // by URL, since the last picture
  private readonly failures = new Map<string, Failure>();
  private readonly deadline: ReturnType<typeof setTimeout>;
  private search: ReturnType<typeof setTimeout> | undefined = undefined;
  private current: ObservationLink | undefined = undefined;
  private redirect: string | undefined = undefined;
  private readonly turn: number;
  private picture: ClusterPicture | undefined = undefined;
  // of `picture`
  private clusterId = 0;
  private read: ClusterPicture | undefined = undefined;
  private failure: ClientError | undefined = undefined;
  private closed = false;
  private wake: (() => void) | undefined = undefined;

  constructor(deps: ObserversDeps, options: ResolvedClientOptions, pinned: Endpoint | undefined, timeoutMs: number) {
    this.deps = deps;
    this.options = options;
    this.pinned = pinned;
    this.turn = Math.floor(deps.random() * deps.pool.endpointNames.length);
    this.deadline = setTimeout(() => this.expire(timeoutMs), timeoutMs);
    this.searchIn(0);
  }

  /** The newest picture that was not read yet; undefined at the end. */
  async next(): Promise<ClusterPicture | undefined> {
    while (!this.closed && this.picture === this.read) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    if (this.failure !== undefined) throw this.failure;
    this.read = this.picture;
    return this.closed ? undefined : this.picture;
  }

  observed(...[link, observation]: Parameters<LinkEvents['observed']>): void {
    const { confirmed, ageMs, status } = observation.state;
    if (this.isRival(link) && !confirmed) {
      link.close();
      this.ended(link, new ClientError('UNAVAILABLE', `${link.endpoint.name} has no leader`, NOT_APPLIED), undefined);
      return;
    }
    if (this.current !== link || confirmed) {
      this.current = link;
      this.stopSearching();
      this.failures.clear();
    }
    if (!confirmed && ageMs > CUT_OFF_MS) this.dialNext();
    const { identity } = this.deps.pool;
    if (confirmed && status?.header !== undefined && link.clusterId === identity.id) identity.observe(status.header);
    const previous = link.clusterId === this.clusterId ? this.picture : undefined;
    this.clusterId = link.clusterId;
    this.picture = nextPicture(previous, observation, link.endpoint.name);
    this.wake?.();
  }

  ended(link: ObservationLink, error: ClientError, redirect: string | undefined): void {
    this.links.delete(link.endpoint.url);
    this.failures.set(link.endpoint.url, { atMs: performance.now(), error, clusterId: link.clusterId });
    if (redirect !== undefined && URL.canParse(redirect)) this.redirect = new URL(redirect).origin;
    if (this.isRival(link)) return;
    // During an upgrade, another member may have the method.
    const isUnknown = this.candidates().every(({ url }) => this.failures.get(url)?.error.code === 'UNIMPLEMENTED');
    const final = this.isRefusedForGood(error) || isUnknown ? error : this.clusterChange();
    if (final !== undefined) {
      this.close(final);
      return;
    }
    if (link === this.current && this.picture !== undefined) {
      this.current = undefined;
      this.picture = { ...this.picture, lost: error };
      this.wake?.();
    }
    this.searchIn(0);
  }

  close(failure?: ClientError): void {
    if (this.closed) return;
    this.closed = true;
    this.failure = failure;
    this.current = undefined;
    this.stopSearching();
    this.wake?.();
  }

  private isRefusedForGood({ message }: ClientError): boolean {
    const name = etcdErrorName(message);
    const mayGetNewPassword = typeof this.deps.auth === 'function' && this.picture !== undefined;
    return mayGetNewPassword ? name === 'permissionDenied' : REFUSED_LOGINS.has(name);
  }

  /** Set if another cluster answers, and the pinned one at no endpoint: after a recovery, most of them stay dead. */
  private clusterChange(): ClientError | undefined {
    const failures = this.candidates().map(({ url }) => this.failures.get(url));
    if (failures.some((each) => each === undefined || each.clusterId === this.deps.pinnedId)) return undefined;
    return failures.find((each) => each?.error.clusterChange !== undefined)?.error;
  }

  /** It was dialled while another link sends pictures. */
  private isRival(link: ObservationLink): boolean {
    return this.current !== undefined && this.current !== link;
  }

  private searchIn(ms: number): void {
    clearTimeout(this.search);
    this.search = setTimeout(() => {
      this.searchIn(STAGGER_MS);
      this.dialNext();
    }, ms);
  }

  private dialNext(): void {
    const sinceMs = performance.now() - AGAIN_MS;
    const failedAtMs = ({ url }: Endpoint): number => this.failures.get(url)?.atMs ?? -Number.MAX_VALUE;
    const [endpoint] = this.candidates()
      .filter((each) => !this.links.has(each.url) && failedAtMs(each) <= sinceMs)
      .sort((a, b) => failedAtMs(a) - failedAtMs(b));
    if (endpoint === undefined) return;
    this.links.set(endpoint.url, new ObservationLink(this.deps, endpoint, this, this.options));
  }

  private stopSearching(): void {
    clearTimeout(this.deadline);
    clearTimeout(this.search);
    for (const [url, link] of this.links) {
      if (link === this.current) continue;
      this.links.delete(url);
      link.close();
    }
  }

  /** The client's endpoints, beginning with another one for each observer; then those that servers have named. */
  private candidates(): Endpoint[] {
    if (this.pinned !== undefined) return [this.pinned];
    const { endpointNames, isSecure } = this.deps.pool;
    const own = [...endpointNames.slice(this.turn), ...endpointNames.slice(0, this.turn)].map(endpointOf);
    const members = this.options.findVoters ? (this.picture?.state.status?.members ?? []) : [];
    const named = [
      ...(this.redirect === undefined ? [] : [this.redirect]),
      ...[...members].sort((a, b) => Number(b.answers) - Number(a.answers)).flatMap(({ clientUrls }) => clientUrls),
    ];
    return [...own, ...named.flatMap((url) => offeredEndpoint(url, isSecure) ?? [])];
  }

  private expire(timeoutMs: number): void {
    const errors = [...this.failures.values()].map(({ error }) => error);
    const unknown = errors.find(({ code }) => code === 'UNIMPLEMENTED');
    const [cause] = errors;
    const reason = `no machine has sent the state within ${timeoutMs} ms${cause === undefined ? '' : `: ${cause.message}`}`;
    const details = { ...NOT_APPLIED, endpoint: cause?.endpoint, cause };
    this.close(unknown ?? new ClientError('DEADLINE_EXCEEDED', reason, details));
  }
}

function endpointOf(name: string): Endpoint {
  const parsed = parseEndpoint(name);
  if (!parsed.ok) throw invalidArgument(parsed.reason);
  return parsed.endpoint;
}
