// Carries calls to their end. It assigns each to an endpoint, retries it if that is safe, and settles it once: with the
// answer, or with a ClientError that states the known outcome. The number of calls and the time that they wait are
// limited.

import {
  type CallMetadata,
  type MethodDescriptor,
  type Outcome,
  type ResponseHeader,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import { backoffMs, onAbort } from '@understudy/waiting';
import { parseEndpoint } from '../connections/endpoint.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import type { EndpointState } from '../connections/endpoint-state.js';
import { checkSignal, choice, type Names, text } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, optionsOf } from '../contracts/call-options.js';
import {
  abortedError,
  ClientError,
  closedError,
  invalidArgument,
  serverError,
  withOutcome,
} from '../contracts/client-error.js';
import { checkNumber, MAX_TIMEOUT_MS, type ResolvedClientOptions } from '../contracts/client-options.js';
import {
  type CallKind,
  classifyServerError,
  type Failure,
  type FailureHint,
  isAboutToken,
  outcomeFor,
  RETRY_MODES,
  shouldRetry,
} from '../contracts/retry-policy.js';
import { DeadlineList } from '../runtime/deadline-list.js';
import { afterTurn } from '../runtime/timers.js';
import { Call, type CallOwner, type CallSpec } from './call.js';
import { callKind, readKind } from './call-kind.js';
import { CallQueue } from './call-queue.js';
import { checkMessage } from './check-message.js';
import { rawMethod } from './raw-method.js';
import { StreamLine, type StreamRoute } from './stream-line.js';

export interface DispatcherDeps {
  readonly pool: EndpointPool;
  readonly random: () => number;
}

export type UnaryMethod<I extends object, O extends object> = MethodDescriptor<I, O, 'unary'>;

export class Dispatcher implements CallOwner {
  private readonly pool: EndpointPool;
  private readonly random: () => number;
  private readonly options: ResolvedClientOptions;
  // every unsettled call
  private readonly deadlines = new DeadlineList();
  // the number of unsettled calls: pending <= maxPendingCalls
  private pending = 0;
  private readonly waiting = new CallQueue();
  private readonly streams: StreamLine;
  private readonly defaultMetadata: CallMetadata;
  private draining = false;
  // set by `finish`, for all its callers
  private finished: Promise<void> | undefined = undefined;
  // called when no call is pending
  private idle: (() => void) | undefined = undefined;
  private closed = false;
  // set by `close`, for all its callers
  private closing: Promise<void> | undefined = undefined;

  constructor({ pool, random }: DispatcherDeps, options: ResolvedClientOptions) {
    this.pool = pool;
    this.streams = new StreamLine(pool);
    this.random = random;
    this.options = options;
    this.defaultMetadata = { timeoutMs: options.timeoutMs };
  }

  /**
   * A call with a message as the caller built it; the answer is returned as it came.
   * @throws ClientError, also INVALID_ARGUMENT
   */
  async ask<I extends object, O extends object, P extends CallOptions>(
    method: UnaryMethod<I, O>,
    request: I,
    options: P,
    names: Names<P> = CALL_OPTIONS as Names<P>,
  ): Promise<O> {
    return await this.call(method, checkMessage(method.input, request), optionsOf(options, names), (answer) => answer);
  }

  /**
   * @param kind what the call does; by default its method decides
   * @param preferLeader false for calls that any voter answers by itself
   * @throws ClientError
   */
  async call<I extends object, O extends object, R>(
    method: UnaryMethod<I, O>,
    request: I,
    options: CallOptions,
    finish: (answer: O, earlier: Outcome) => R,
    preferLeader = true,
    kind: CallKind = callKind(method, request),
  ): Promise<R> {
    try {
      return await new Promise<R>((resolve, reject) => {
        this.check(options);
        this.checkLoad();
        const { endpoint: pinned, timeoutMs = this.options.timeoutMs, retry: mode = this.options.retry } = options;
        const spec: CallSpec = {
          method,
          kind,
          mode,
          payload: method.input.encode(request),
          preferLeader,
          toReader: pinned === undefined ? readKind(this.options.readers, method, request) : undefined,
          pinned,
          timeoutMs,
          finish: finish as CallSpec['finish'],
          resolve: resolve as (result: unknown) => void,
          reject,
        };
        this.begin(spec, options.signal);
      });
    } catch (error) {
      throw withCallerStack(error as Error);
    }
  }

  private begin(spec: CallSpec, signal: AbortSignal | undefined): void {
    const { timeoutMs } = spec;
    const nowMs = performance.now();
    const metadata = timeoutMs === this.options.timeoutMs ? this.defaultMetadata : { timeoutMs };
    const call = new Call(this, spec, metadata, nowMs + timeoutMs);
    this.pending += 1;
    this.deadlines.add(call, nowMs);
    if (signal !== undefined) this.listen(call, signal);
    this.place(call);
  }

  /** @throws ClientError if the options are wrong or the call cannot be accepted */
  check({ timeoutMs, retry, endpoint, signal }: CallOptions): void {
    if (this.closed || this.finished !== undefined) throw closedError();
    checkSignal(signal);
    if (timeoutMs !== undefined) checkNumber('timeoutMs', timeoutMs, 1, MAX_TIMEOUT_MS);
    if (retry !== undefined) choice('retry', retry, RETRY_MODES);
    if (endpoint === undefined) return;
    const parsed = parseEndpoint(text('endpoint', endpoint));
    if (!parsed.ok) throw invalidArgument(parsed.reason);
  }

  private checkLoad(): void {
    const { maxPendingCalls } = this.options;
    if (this.pending < maxPendingCalls) return;
    const reason = `${this.pending} calls are pending; at most ${maxPendingCalls}`;
    throw new ClientError('RESOURCE_EXHAUSTED', reason, { outcome: 'not-applied', retryable: true });
  }

  private listen(call: Call, signal: AbortSignal): void {
    call.unlisten = onAbort(signal, () => {
      this.giveUp(call);
      const outcome = outcomeFor(call.spec.kind, call.outcome);
      this.settle(call).reject(abortedError(signal, outcome, call.avoid?.endpoint.name));
    });
  }

  // ---- assigning calls to endpoints ----

  private place(call: Call): void {
    if (!this.waiting.isEmpty) {
      this.waiting.add(call);
      this.drainSoon();
      return;
    }
    const state = this.find(call);
    if (state === undefined) this.waiting.add(call);
    else this.send(call, state);
  }

  private find({ spec: { pinned, preferLeader, toReader }, avoid, failures }: Call): EndpointState | undefined {
    const triesReader = toReader !== undefined && (failures === 0 || !this.pool.readers.hasFallback);
    const reader = triesReader ? this.pool.routeToReader(toReader) : undefined;
    if (reader?.hasRoom) return reader;
    const state = pinned === undefined ? this.pool.route(preferLeader, avoid) : this.pool.routeTo(pinned);
    if (state === undefined || state.hasRoom) return state;
    return pinned === undefined && !preferLeader ? this.pool.voterWithRoom() : undefined;
  }

  /** The present attempt is at a reader, and a voter could take the call over. */
  private canFallBack({ spec, state }: Call): boolean {
    return spec.toReader !== undefined && state?.role === 'learner' && this.pool.readers.hasFallback;
  }

  private blameMember({ spec, state }: Call, hint: FailureHint): void {
    if (spec.pinned === undefined) this.pool.search.start();
    if (spec.toReader !== undefined && state?.role === 'learner') this.pool.readers.failed(state, spec.toReader, hint);
  }

  private send(call: Call, state: EndpointState): void {
    call.state = state;
    call.connection = state.connection;
    const { method, payload } = call.spec;
    // A reader that is cut off holds a linearizable read, so half of the time is kept for a voter.
    const metadata = this.canFallBack(call) ? { timeoutMs: Math.ceil(call.spec.timeoutMs / 2) } : call.metadata;
    const id = state.connection?.call(rawMethod(method), payload, call, metadata);
    // A refused call has failed already, and may be on another endpoint by now.
    if (id !== undefined && id !== 0) call.id = id;
  }

  /**
   * Waits for an endpoint on which a stream can be opened.
   * @throws ClientError CANCELLED by the signal; INVALID_ARGUMENT if the endpoint's name is wrong; the server's error
   * if it refuses the credentials
   */
  async connection(route: StreamRoute, signal: AbortSignal): Promise<EndpointState> {
    this.check({ endpoint: route.pinned, signal });
    return await this.streams.wait(route, signal);
  }

  /** Why this endpoint has no connection, or why none has; undefined if that is not known. */
  whyNotConnected(endpoint: string | undefined): Error | undefined {
    return this.pool.whyNot(endpoint);
  }

  /** The name of an endpoint whose connection leads to this member; undefined if there is none. */
  endpointOf(memberId: number): string | undefined {
    return this.pool.connectedTo(memberId)?.endpoint.name;
  }

  /** For a stream that has failed, after `refusals` refused tokens. Returns true if the endpoint gets a new token. */
  renewToken(state: EndpointState, error: RpcError, refusals: number): boolean {
    const { hint } = this.pool.classify(error, refusals);
    if (isAboutToken(hint)) this.pool.applyHint(hint, state);
    return isAboutToken(hint);
  }

  /** Assigns the waiting calls in order, as far as there is room; at most once per turn of the event loop. */
  drainSoon(): void {
    if (this.draining || (this.waiting.isEmpty && this.streams.size === 0)) return;
    this.draining = true;
    afterTurn(() => {
      this.draining = false;
      this.streams.place();
      this.waiting.drain(
        (call) => this.find(call),
        (call, state) => this.send(call, state),
      );
    });
  }

  /** Every endpoint will refuse these credentials: the waiting calls fail with the server's error. */
  refuseWaiting(error: RpcError): void {
    for (const call of this.waiting.calls()) {
      call.lastError = error;
      this.settle(call).reject(failureOf(call, error));
    }
    this.streams.refuse(serverError(error, undefined, 'not-applied'));
  }

  /** Fails the calls and streams that name this endpoint; without one, those that name none. */
  refuseAt(state: EndpointState | undefined, error: ClientError): void {
    const isMeant = (name: string | undefined): boolean =>
      (name === undefined ? undefined : this.pool.named(name)) === state;
    this.failWhere(({ spec }) => isMeant(spec.pinned), error);
    this.streams.refuse(error, isMeant);
  }

  /** A write that the former cluster may have applied is not retried in the next. */
  clusterChanged(change: ClientError): void {
    const mayBeApplied = ({ spec, state, outcome }: Call): boolean =>
      spec.kind !== 'read' && (state !== undefined || outcome === 'unknown');
    this.failWhere(mayBeApplied, change);
  }

  private failWhere(isMeant: (call: Call) => boolean, error: ClientError): void {
    for (const entry of this.deadlines.entries()) {
      const call = entry as Call;
      if (!isMeant(call)) continue;
      this.giveUp(call);
      this.settle(call).reject(withOutcome(error, outcomeFor(call.spec.kind, call.outcome)));
    }
  }

  // ---- results of attempts ----

  answered(call: Call, payload: Uint8Array): void {
    const { state, connection } = call;
    if (call.settled) return;
    let result: unknown;
    try {
      const answer = call.spec.method.output.decode(payload) as { header?: ResponseHeader };
      const change = answer.header && connection && this.pool.observe(answer.header, connection);
      if (change !== undefined) {
        this.answeredByOther(call, change);
        return;
      }
      result = call.spec.finish(answer, call.outcome);
    } catch (cause) {
      const details = { outcome: outcomeFor(call.spec.kind, 'unknown'), endpoint: state?.endpoint.name, cause };
      this.settle(call).reject(new ClientError('INTERNAL', 'the answer cannot be read', details));
      return;
    }
    this.settle(call).resolve(result);
  }

  /** A read is made again, once the next connection has been checked. */
  private answeredByOther(call: Call, change: ClientError): void {
    const { kind, mode } = call.spec;
    const isSecond = call.lastError?.cause instanceof ClientError;
    if (kind === 'read' && mode !== 'never' && !isSecond) {
      this.failed(call, new RpcError(StatusCode.UNAVAILABLE, change.message, { retryable: true, cause: change }));
    } else {
      this.settle(call).reject(withOutcome(change, outcomeFor(kind, 'unknown')));
    }
  }

  failed(call: Call, error: RpcError): void {
    const { state, connection, spec } = call;
    if (call.settled) return;
    const failure = this.judge(call, error);
    // Whatever a reader's error is, a voter has the last word: the reader may be behind, or corrupt.
    const fallsBack = this.canFallBack(call);
    if (failure.transient || error.code === StatusCode.DEADLINE_EXCEEDED) this.blameMember(call, failure.hint);
    call.avoid = state;
    call.state = undefined;
    connection?.callEnded(spec.payload);
    call.connection = undefined;
    call.lastError = error;
    call.failures += 1;
    if (failure.outcome === 'unknown') call.outcome = 'unknown';
    if (state !== undefined && !(failure.hint === 'not-a-voter' && spec.pinned !== undefined)) {
      this.pool.applyHint(failure.hint, state);
    }
    const remainingMs = call.deadlineMs - performance.now();
    if (remainingMs <= 0 || !(fallsBack || shouldRetry(spec.kind, spec.mode, failure))) {
      this.settle(call).reject(failureOf(call, error));
      return;
    }
    call.metadata = { timeoutMs: Math.max(1, remainingMs) };
    // After a lost connection, or on one that the server leaves, another can be tried at once. After a voter's refusal,
    // the call waits.
    if (fallsBack || connection?.isOpen !== true || connection !== state?.connection) {
      this.waiting.add(call);
      this.drainSoon();
      return;
    }
    const { backoffBaseMs: baseMs, backoffMaxMs: maxMs } = this.options;
    call.retryTimer = setTimeout(
      () => {
        call.retryTimer = undefined;
        this.place(call);
      },
      backoffMs(call.failures, { baseMs, maxMs }, this.random()),
    );
  }

  // Each connection has its own token, which is renewed once for a call. If the new one is refused too, the call fails.
  private judge(call: Call, error: RpcError): Failure {
    const failure = this.pool.classify(error, call.renewedAt?.has(call.state) ? Number.POSITIVE_INFINITY : 0);
    if (isAboutToken(failure.hint)) call.renewedAt = new Set(call.renewedAt).add(call.state);
    return failure;
  }

  expired(call: Call): void {
    if (call.settled) return;
    const { spec, state, lastError } = call;
    this.blameMember(call, 'none');
    this.giveUp(call);
    // The server's error explains more than the timeout. A server without a leader holds each attempt for a while.
    const awaitsLeader =
      state === call.avoid && lastError !== undefined && classifyServerError(lastError).hint === 'leader-lost';
    if ((state === undefined || awaitsLeader) && lastError !== undefined && call.avoid?.connection?.isOpen === true) {
      this.settle(call, true).reject(failureOf(call, lastError));
      return;
    }
    const cause = lastError ?? (state === undefined ? this.pool.whyNot(spec.pinned) : undefined);
    const reason = state === undefined ? cause?.message : `${state.endpoint.name} has not answered`;
    const text = `the call took longer than ${spec.timeoutMs} ms`;
    const error = new ClientError('DEADLINE_EXCEEDED', reason === undefined ? text : `${text}: ${reason}`, {
      outcome: outcomeFor(spec.kind, call.outcome),
      retryable: true,
      endpoint: (state ?? call.avoid)?.endpoint.name ?? spec.pinned,
      waitedFor: state === undefined ? 'connection' : 'answer',
      cause,
    });
    this.settle(call, true).reject(error);
  }

  // Cancels the present attempt; it may have been applied.
  private giveUp(call: Call): void {
    if (call.state === undefined) return;
    call.connection?.session.cancel(call.id);
    call.outcome = 'unknown';
  }

  private settle(call: Call, expired = false): CallSpec {
    call.settled = true;
    call.connection?.callEnded(call.spec.payload);
    if (!expired) this.deadlines.remove(call);
    this.pending -= 1;
    this.waiting.delete(call);
    if (call.retryTimer !== undefined) clearTimeout(call.retryTimer);
    call.unlisten?.();
    if (this.pending === 0) this.idle?.();
    return call.spec;
  }

  /** Accepts no more calls, and resolves when none is pending. */
  finish(): Promise<void> {
    this.finished ??= new Promise((resolve) => {
      if (this.pending === 0) resolve();
      else this.idle = resolve;
    });
    return this.finished;
  }

  /** Fails all pending calls. Only those that `lastCalls` makes synchronously are still sent, until it resolves. */
  close(lastCalls: () => Promise<void>): Promise<void> {
    this.closing ??= this.closeAfter(lastCalls);
    return this.closing;
  }

  private async closeAfter(lastCalls: () => Promise<void>): Promise<void> {
    this.failWhere(() => true, closedError());
    this.streams.refuse(closedError());
    this.finished = undefined;
    const answered = lastCalls();
    this.closed = true;
    await answered;
    this.failWhere(() => true, closedError());
    this.deadlines.stop();
  }
}

/**
 * Gives an error the stack of the caller. It was created by the code that reads answers, whose stack does not show
 * which function awaits the call.
 */
function withCallerStack(error: Error): Error {
  // Not every browser has it.
  Error.captureStackTrace?.(error);
  return error;
}

function failureOf(call: Call, error: RpcError): ClientError {
  return serverError(error, call.avoid?.endpoint.name, outcomeFor(call.spec.kind, call.outcome));
}
