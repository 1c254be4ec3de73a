// One renewal of a lease. The protocol has a stream for it; opening one for each renewal needs no state when the
// endpoint changes. A renewal can be repeated without harm, so every temporary failure is retried. If a member does not
// answer within a part of the time, another one is asked too: the first may be slow, or frozen with its connections
// open. A renewal never waits in the queue of calls, and a late one passes those in flight on a second connection.
import {
  etcdErrors,
  type LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
  RpcError,
  StatusCode,
  type StreamSink,
} from '@understudy/protocol';
import { backoffMs, ENDED, type LinkedSignal, limitTime, linkSignals, onAbort, sleep } from '@understudy/waiting';
import type { Dispatcher } from '../calls/dispatcher.js';
import type { Connection } from '../connections/connection.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import type { EndpointState } from '../connections/endpoint-state.js';
import type { Stream } from '../connections/transport.js';
import type { CallOptions } from '../contracts/call-options.js';
import { ClientError, serverError } from '../contracts/client-error.js';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import { isAboutToken } from '../contracts/retry-policy.js';
import { headerOf } from '../kv/kv-results.js';

export interface KeepAliveDeps {
  readonly dispatcher: Dispatcher;
  readonly pool: EndpointPool;
  readonly random: () => number;
  readonly options: ResolvedClientOptions;
}

export interface Renewal {
  /** A `ttl` of 0 means that the lease does not exist. */
  readonly answer: LeaseKeepAliveResponse;
  /** When the answered request was sent, on the clock of `performance.now()`: the `ttl` counts from then. */
  readonly sentAtMs: number;
  /** The endpoint that answered. */
  readonly state: EndpointState;
}

interface Failure {
  /** The endpoint that did not answer or refused; undefined if no connection was open. */
  readonly state: EndpointState | undefined;
  /** Undefined if no answer came. */
  readonly error: RpcError | undefined;
}

/** Another member is asked too if none has answered within this part of the time. */
const PATIENCE = 1 / 4;
/** Behind a proxy, any request may reach a member that hangs, so many attempts must fit into a lease's time. */
const PROXY_PATIENCE_MS = 250;
/** The renewals of a process make at most one such early attempt in this time, so that many leases flood no proxy. */
const PROXY_SPACING_MS = 10;

let renewalsInProgress = 0;

/** @throws ClientError */
export async function renewOnce(deps: KeepAliveDeps, id: bigint, options: CallOptions): Promise<Renewal> {
  const timeoutMs = options.timeoutMs ?? deps.options.timeoutMs;
  const limit = limitTime(timeoutMs, options.signal);
  const attempts = new Attempts(deps, id, options.endpoint, limit.signal);
  renewalsInProgress += 1;
  try {
    const renewal = await renewBy(attempts, timeoutMs * PATIENCE, deps, limit.signal);
    if (renewal !== undefined) return renewal;
  } finally {
    renewalsInProgress -= 1;
    attempts.end();
    limit.end();
  }
  throw gaveUp(attempts.last, timeoutMs, options.signal);
}

/** Undefined if the signal came first. */
async function renewBy(
  attempts: Attempts,
  patienceMs: number,
  { pool, random, options }: KeepAliveDeps,
  signal: AbortSignal,
): Promise<Renewal | undefined> {
  const backoff = { baseMs: options.backoffBaseMs, maxMs: options.backoffMaxMs };
  let refusedTokens = 0;
  let doubted = false;
  let isLate = false;
  for (let failures = 0; !signal.aborted;) {
    attempts.begin(isLate);
    const soonMs = Math.max(PROXY_PATIENCE_MS, PROXY_SPACING_MS * renewalsInProgress);
    const result = await attempts.next(pool.spreadsCalls ? Math.min(soonMs, patienceMs) : patienceMs);
    isLate = result === undefined;
    if (result === undefined) {
      // A member without a leader holds a renewal for longer than a short lease can wait.
      if (!signal.aborted) pool.search.start();
      continue;
    }
    if ('answer' in result) {
      // A leader that was frozen may report a lease as expired that its successor has renewed, so a second member must
      // agree.
      if (result.answer.ttl > 0 || doubted) return result;
      doubted = true;
      attempts.doubt(result.state);
      continue;
    }
    const { state, error } = result;
    if (state === undefined || error === undefined) continue;
    const { transient, hint } = pool.classify(error, refusedTokens);
    if (!transient) throw serverError(error, state.endpoint.name);
    if (isAboutToken(hint)) refusedTokens += 1;
    pool.applyHint(hint, state);
    failures += 1;
    // No pause after the first failure: another member may be connected.
    if (failures > 1) await sleep(backoffMs(failures - 1, backoff, random()), signal);
  }
  return undefined;
}

/**
 * The requests of one renewal. A slow request continues while another member is asked: a slow member answers in the
 * end, a frozen one does not.
 */
class Attempts {
  /** The member that was asked last, or that failed last. */
  last: Failure = { state: undefined, error: undefined };
  private readonly deps: KeepAliveDeps;
  private readonly id: bigint;
  private readonly pinned: string | undefined;
  private readonly running: LinkedSignal;
  private ended: (Renewal | Failure | ClientError)[] = [];
  private wake = (): void => {};

  constructor(deps: KeepAliveDeps, id: bigint, pinned: string | undefined, signal: AbortSignal) {
    this.deps = deps;
    this.id = id;
    this.pinned = pinned;
    this.running = linkSignals(signal);
  }

  /** `isLate`: the attempt before this one has no answer yet. */
  begin(isLate: boolean): void {
    const { ended } = this;
    const settle = (result: Renewal | Failure | ClientError): void => {
      ended.push(result);
      if (ended === this.ended) this.wake();
    };
    this.ask(isLate).then(settle, settle);
  }

  private async ask(isLate: boolean): Promise<Renewal | Failure> {
    const { deps, running } = this;
    const state = await deps.dispatcher.connection({ pinned: this.pinned, avoid: this.last.state }, running.signal);
    this.last = { state, error: undefined };
    const sentAtMs = performance.now();
    const { connection } = state;
    const usual = this.renewOn(connection);
    const beside = isLate && connection ? this.renewBeside(state, connection.clusterId) : usual;
    const answer = await Promise.race([usual, beside.then((found) => found ?? usual)]);
    if (answer === undefined || answer instanceof RpcError) {
      this.last = { state, error: answer };
      return this.last;
    }
    return { answer, sentAtMs, state };
  }

  /** Undefined for any failure: a balancer may have chosen another member, so that says nothing about the endpoint. */
  private renewBeside(state: EndpointState, clusterId: number): Promise<LeaseKeepAliveResponse | undefined> {
    const { token = '' } = state;
    return this.deps.pool.side.use(state.endpoint, async (connection) => {
      if (connection.clusterId !== clusterId) return undefined;
      connection.session.setToken(token);
      const answer = await this.renewOn(connection);
      return answer instanceof RpcError ? undefined : answer;
    });
  }

  private async renewOn(connection: Connection | undefined): Promise<LeaseKeepAliveResponse | RpcError | undefined> {
    if (connection === undefined) return closedEarly();
    const { signal } = this.running;
    // A deposed leader of etcd may still renew. Any leader after the confirmed term starts the lease's time anew.
    const confirmed = await connection.etcd?.confirmLeader(signal);
    if (confirmed instanceof RpcError) return confirmed;
    if (confirmed && this.deps.pool.observe(confirmed, connection)) return closedEarly();
    const answer = await ask(connection, this.id, signal);
    if (answer === undefined || answer instanceof RpcError) return answer;
    const header = headerOf(answer);
    if (this.deps.pool.observe(header, connection)) return closedEarly();
    const isDeposed = header.raftTerm !== 0 && header.raftTerm < (confirmed?.raftTerm ?? 0);
    return isDeposed ? RpcError.from(etcdErrors.leaderChanged) : answer;
  }

  /** The next result; undefined if none comes within this time. @throws ClientError if no attempt can be made */
  async next(ms: number): Promise<Renewal | Failure | undefined> {
    if (this.ended.length === 0) {
      const wait = linkSignals(this.running.signal);
      this.wake = () => wait.abort(ENDED);
      await sleep(ms, wait.signal);
      wait.unlink();
    }
    const result = this.ended.shift();
    if (result instanceof ClientError && !this.running.signal.aborted) throw result;
    return result instanceof ClientError ? undefined : result;
  }

  /** Ignores the earlier requests, and sends the next one to another member than this. */
  doubt(state: EndpointState): void {
    this.ended = [];
    this.last = { state, error: undefined };
  }

  /** Cancels the requests that are still running. */
  end(): void {
    this.running.abort(ENDED);
    this.running.unlink();
  }
}

function gaveUp({ state, error }: Failure, timeoutMs: number, signal: AbortSignal | undefined): ClientError {
  const endpoint = state?.endpoint.name;
  const details = { outcome: 'not-applied', retryable: true, endpoint, cause: error } as const;
  if (signal?.aborted === true) return new ClientError('CANCELLED', 'the renewal was aborted', details);
  return new ClientError('DEADLINE_EXCEEDED', `the renewal took longer than ${timeoutMs} ms`, details);
}

// The first answer of a stream, or why there is none; undefined if the signal came first.
function ask(
  connection: Connection,
  id: bigint,
  signal: AbortSignal,
): Promise<LeaseKeepAliveResponse | RpcError | undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve(undefined);
      return;
    }
    const done = (result: LeaseKeepAliveResponse | RpcError | undefined): void => {
      unlisten();
      // etcd counts a cancelled stream as a failed request.
      if (result === undefined) stream?.cancel();
      else stream?.halfClose();
      resolve(result);
    };
    const sink: StreamSink = {
      message: (payload) => done(LeaseKeepAliveResponse.decode(payload)),
      end: (error) => done(error ?? closedEarly()),
    };
    let stream: Stream<LeaseKeepAliveRequest> | undefined;
    const unlisten = onAbort(signal, () => done(undefined));
    try {
      stream = connection.session.openStream(LeaseService.methods.leaseKeepAlive, sink);
      stream.send({ id });
    } catch (error) {
      done(error as RpcError);
    }
  });
}

function closedEarly(): RpcError {
  return new RpcError(StatusCode.UNAVAILABLE, 'the stream ended without an answer', { retryable: true });
}
