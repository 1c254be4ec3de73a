// Looks for a working member behind an endpoint, which may be a load balancer that keeps open connections where they are.
// A connection is replaced only if its member itself reports that it has no leader or no vote, and a second connection
// has reached a voter of the same cluster that has a leader. So neither slowness nor a cluster-wide outage closes one.
import type { StatusResponse } from '@understudy/protocol';
import { sleepInBackground } from '../runtime/timers.js';
import type { Connection } from './connection.js';
import type { EndpointState } from './endpoint-state.js';

export interface MemberSearchDeps {
  /** The configured endpoints. */
  readonly states: () => readonly EndpointState[];
  /** Makes a connection that gets no calls. `settled` is called when it opens or fails. */
  readonly connect: (state: EndpointState, settled: () => void) => Connection;
  readonly replace: (state: EndpointState, connection: Connection) => void;
  /** The endpoint's present member votes and has a leader. */
  readonly onServing: (state: EndpointState, status: StatusResponse) => void;
}

/** Several rounds fit into what is left of a 10 s lease after a missed renewal. */
const ROUND_MS = 500;
/** After this many rounds, the endpoints are probably the members themselves. */
const FAST_ROUNDS = 20;
const SLOW_ROUND_MS = 5000;

export class MemberSearch {
  private readonly deps: MemberSearchDeps;
  private readonly candidates = new Set<Connection>();
  private isRunning = false;
  private closed = false;

  constructor(deps: MemberSearchDeps) {
    this.deps = deps;
  }

  /** To be called at any sign that a member does not serve. A false alarm costs one status request per endpoint. */
  start(): void {
    if (!this.isRunning) void this.run();
  }

  close(): void {
    this.closed = true;
    for (const candidate of this.candidates) candidate.close();
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    for (let round = 0; !this.closed; round += 1) {
      await sleepInBackground(round < FAST_ROUNDS ? ROUND_MS : SLOW_ROUND_MS);
      const stranded = await this.stranded();
      if (stranded.length === 0) break;
      if ((await Promise.all(stranded.map((state) => this.tryAnother(state)))).includes(true)) break;
    }
    this.isRunning = false;
  }

  /** The endpoints whose members report that they cannot serve; none as long as one member can. */
  private async stranded(): Promise<EndpointState[]> {
    // A unix socket leads to one member.
    const states = this.deps.states().filter(({ role, endpoint }) => role !== 'foreign' && !endpoint.socketPath);
    const verdicts = await Promise.all(states.map((state) => this.serves(state)));
    return verdicts.includes(true) ? [] : states.filter((_, index) => verdicts[index] === false);
  }

  /** Undefined without an answer. */
  private async serves(state: EndpointState): Promise<boolean | undefined> {
    const { connection } = state;
    const status = await this.status(connection);
    if (status === undefined || state.connection !== connection) return undefined;
    if (isServing(status)) this.deps.onServing(state, status);
    return isServing(status);
  }

  /** True if the endpoint's connection was replaced. */
  private async tryAnother(state: EndpointState): Promise<boolean> {
    const present = state.connection;
    if (present === undefined || this.closed) return false;
    const candidate = await new Promise<Connection>((resolve) => {
      const connection: Connection = this.deps.connect(state, () => resolve(connection));
      this.candidates.add(connection);
    });
    const isPeer = candidate.clusterId === present.clusterId && candidate.memberId !== present.memberId;
    // The present member is asked again, since an election may have ended meanwhile.
    const isBetter = isPeer && isServing(await this.status(candidate)) && (await this.serves(state)) === false;
    const replaces = isBetter && candidate.isOpen && state.connection === present;
    if (replaces) this.deps.replace(state, candidate);
    else candidate.close();
    this.candidates.delete(candidate);
    return replaces;
  }

  private async status(connection: Connection | undefined): Promise<StatusResponse | undefined> {
    if (connection?.isOpen !== true || connection.clusterId === 0) return undefined;
    return await connection.status().catch(() => undefined);
  }
}

function isServing(status: StatusResponse | undefined): boolean {
  return status !== undefined && status.leader !== 0 && !status.isLearner;
}
