// Tracks which member leads and which members vote. It asks members for their status when a connection opens, when an
// answer has a newer term, and when an error reports that there is no leader. Calls do not wait for it: any voter
// accepts them meanwhile.
import type { ResponseHeader, StatusResponse } from '@understudy/protocol';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import { inBackground } from '../runtime/timers.js';
import { takesTraffic } from './balancer.js';
import type { Connection } from './connection.js';
import type { EndpointState } from './endpoint-state.js';

export interface LeaderTrackerDeps {
  readonly states: () => readonly EndpointState[];
  /** Called when a learner has become a voter. */
  readonly onChange: () => void;
}

export type LeaderTrackerOptions = Pick<ResolvedClientOptions, 'followLeader' | 'excludeLearners' | 'roleRecheckMs'>;

// How often members are asked again while there is no leader.
const PROBE_MS = 100;

export class LeaderTracker {
  /** The leader's endpoint while its connection is open; exactly that endpoint has the role `leader`. */
  leader: EndpointState | undefined = undefined;
  private readonly deps: LeaderTrackerDeps;
  private readonly options: LeaderTrackerOptions;
  // 0 if it is not known
  private leaderId = 0;
  // the highest term in any answer
  private term = 0;
  private turn = 0;
  private probeTimer: NodeJS.Timeout | undefined = undefined;
  private closed = false;

  constructor(deps: LeaderTrackerDeps, options: LeaderTrackerOptions) {
    this.deps = deps;
    this.options = options;
  }

  /** Reads the header of an answer: a new term means that the leader may have changed. */
  observe(header: ResponseHeader): void {
    if (header.raftTerm <= this.term) return;
    const first = this.term === 0;
    this.term = header.raftTerm;
    if (!first) this.forget();
  }

  /** A member reported that there is no leader. */
  forget(): void {
    this.leaderId = 0;
    this.appoint();
    this.probe(0);
  }

  /** The terms of another cluster are unrelated. */
  reset(): void {
    this.term = 0;
    this.forget();
  }

  /** A connection is now in use. */
  opened(state: EndpointState): void {
    this.appoint();
    if (state.role === 'learner') this.recheckLater(state);
    if (this.leaderId === 0) this.probe(PROBE_MS);
  }

  /** A member refused a call because it does not vote. */
  notAVoter(state: EndpointState): void {
    state.role = 'learner';
    this.appoint();
    this.recheckLater(state);
  }

  /** Reads a member's status: its role, and the leader's id. */
  learn(state: EndpointState, status: StatusResponse): void {
    state.memberId = state.connection?.memberId || (status.header?.memberId ?? 0);
    state.role = status.isLearner && this.options.excludeLearners ? 'learner' : 'voter';
    // A learner that is cut off knows no leader, although the voters have one.
    if (status.raftTerm >= this.term && !(status.isLearner && status.leader === 0)) {
      this.term = status.raftTerm;
      this.leaderId = status.leader;
    }
    this.appoint();
  }

  /** Updates the roles and `leader` from what is known; called when a connection opens or closes. */
  appoint(): void {
    this.leader = undefined;
    for (const state of this.deps.states()) {
      const leads = this.leaderId !== 0 && state.memberId === this.leaderId && this.options.followLeader;
      if (leads && state.role !== 'learner' && state.role !== 'foreign') state.role = 'leader';
      else if (state.role === 'leader') state.role = 'voter';
      if (state.role === 'leader' && state.open) this.leader = state;
    }
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.probeTimer);
  }

  private recheckLater(state: EndpointState): void {
    state.after(this.options.roleRecheckMs, () => {
      const { connection } = state;
      if (connection === undefined || !state.open) return;
      void this.ask(state, connection).then(() => {
        // If the connection was lost meanwhile, the timer is that of the next dial.
        if (state.connection !== connection) return;
        if (state.role === 'learner') this.recheckLater(state);
        else this.deps.onChange();
      });
    });
  }

  private probe(delayMs: number): void {
    if (this.closed || !this.options.followLeader || this.probeTimer !== undefined) return;
    this.probeTimer = setTimeout(() => {
      const voters = this.deps.states().filter((state) => state.open && takesTraffic(state.role));
      const state = voters[this.turn % voters.length];
      this.turn += 1;
      // A new connection asks by itself.
      if (state?.connection === undefined) {
        this.probeTimer = undefined;
        return;
      }
      void this.ask(state, state.connection).then(() => {
        this.probeTimer = undefined;
        if (this.leaderId === 0) this.probe(PROBE_MS);
      });
    }, delayMs);
    inBackground(this.probeTimer);
  }

  private async ask(state: EndpointState, connection: Connection): Promise<void> {
    try {
      const status = await connection.status();
      if (state.connection === connection) this.learn(state, status);
    } catch (error) {
      state.lastError = error as Error;
    }
  }
}
