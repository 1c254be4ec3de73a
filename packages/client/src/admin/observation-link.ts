// One attempt to observe the cluster at one endpoint. It has a connection of its own: those of the pool are used only
// after a login, which needs a quorum and a voter.
import { type ClusterState, Observation, ObserverService, RpcError, StatusCode } from '@understudy/protocol';
import { Connection, type ConnectionOptions } from '../connections/connection.js';
import { currentCredentials } from '../connections/credentials.js';
import type { Endpoint } from '../connections/endpoint.js';
import type { EndpointPoolDeps } from '../connections/endpoint-pool.js';
import { ClientError, serverError } from '../contracts/client-error.js';
import { otherCluster } from '../contracts/cluster-change.js';

export type LinkDeps = Pick<EndpointPoolDeps, 'tls' | 'auth' | 'token' | 'pinnedId' | 'platform'>;

export interface LinkEvents {
  observed(link: ObservationLink, observation: Observation & { readonly state: ClusterState }): void;
  /** Called once, unless `close` came first. `redirect` is where a standby has pointed. */
  ended(link: ObservationLink, error: ClientError, redirect: string | undefined): void;
}

/** A member sends at least every 2.5 s, also if it waits for others. */
const SILENCE_MS = 3500;
/** A member that has just started waits for its log, and a password is checked slowly. */
const FIRST_SILENCE_MS = 15_000;

export class ObservationLink {
  readonly endpoint: Endpoint;
  private readonly events: LinkEvents;
  private readonly connection: Connection;
  private silence: ReturnType<typeof setTimeout> | undefined = undefined;
  private over = false;

  constructor(deps: LinkDeps, endpoint: Endpoint, events: LinkEvents, options: ConnectionOptions) {
    this.endpoint = endpoint;
    this.events = events;
    this.connection = new Connection(
      {
        endpoint,
        tls: deps.tls,
        platform: deps.platform,
        events: {
          opened: () => void this.begin(deps),
          room: () => {},
          goaway: () => this.end(new Error(`${endpoint.name} is stopping`)),
          closed: ({ error, redirect }) => this.end(error, redirect),
        },
      },
      options,
    );
  }

  get clusterId(): number {
    return this.connection.clusterId;
  }

  close(): void {
    this.over = true;
    clearTimeout(this.silence);
    this.connection.close();
  }

  private async begin({ auth, token, pinnedId }: LinkDeps): Promise<void> {
    const { session, clusterId } = this.connection;
    this.expectWithin(FIRST_SILENCE_MS);
    try {
      if (pinnedId !== undefined && clusterId !== pinnedId) throw otherCluster(this.endpoint.name, pinnedId, clusterId);
      const login = auth && (await currentCredentials(auth, FIRST_SILENCE_MS));
      if (token !== undefined) session.setToken(token);
      const stream = session.openStream(ObserverService.methods.observe, {
        message: (payload) => this.received(payload),
        end: (error) => this.end(error ?? new Error(`${this.endpoint.name} ended the stream`)),
      });
      stream.send({ user: login?.user ?? '', password: login?.password ?? '' });
      stream.halfClose();
    } catch (error) {
      this.end(error as Error);
    }
  }

  private received(payload: Uint8Array): void {
    if (this.over) return;
    this.expectWithin(SILENCE_MS);
    try {
      const { state, ...rest } = Observation.decode(payload);
      if (state !== undefined) this.events.observed(this, { state, ...rest });
    } catch (error) {
      this.end(error as Error);
    }
  }

  private expectWithin(ms: number): void {
    clearTimeout(this.silence);
    this.silence = setTimeout(() => this.end(new Error(`${this.endpoint.name} has sent nothing for ${ms} ms`)), ms);
  }

  private end(cause: Error, redirect?: string): void {
    if (this.over) return;
    this.close();
    this.events.ended(this, errorOf(cause, this.connection), redirect);
  }
}

function errorOf(cause: Error, { endpoint: { name: endpoint }, etcd }: Connection): ClientError {
  if (cause instanceof ClientError) return cause;
  const details = { outcome: 'not-applied', endpoint, cause } as const;
  if (!(cause instanceof RpcError))
    return new ClientError('UNAVAILABLE', cause.message, { ...details, retryable: true });
  if (cause.code !== StatusCode.UNIMPLEMENTED || etcd !== undefined) return serverError(cause, endpoint, 'not-applied');
  return new ClientError('UNIMPLEMENTED', `${endpoint} runs an earlier release, which cannot be observed`, details);
}
