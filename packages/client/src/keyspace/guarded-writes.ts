// Sends the puts, deletes and transactions of one client. Under a lock or a leadership, each becomes a transaction that
// takes effect only if every hold still stands. A loss never cancels a write that was sent: its answer tells the outcome.
import {
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  isReadOnlyTxn,
  KVService,
  type Outcome,
  type PutRequest,
  type PutResponse,
  type ResponseOp,
  type TxnRequest,
  type TxnResponse,
} from '@understudy/protocol';
import { linkSignals, unlessAborted, withTimeout } from '@understudy/waiting';
import type { Dispatcher, UnaryMethod } from '../calls/dispatcher.js';
import { flag } from '../contracts/arguments.js';
import type { WriteOptions } from '../contracts/call-options.js';
import { abortedError, ClientError } from '../contracts/client-error.js';
import type { CallKind } from '../contracts/retry-policy.js';
import type { Guard } from './guard.js';
import { applies, type Condition, type GuardScopes, type InScope } from './guard-scopes.js';

/** A method that writes keys, and its form as a transaction. */
export interface WriteMethod<I extends object, O extends object> {
  readonly method: UnaryMethod<I, O>;
  /** Undefined if the request decides. */
  readonly kind: CallKind | undefined;
  toTxn(request: I): TxnRequest;
  fromTxn(answer: TxnResponse): O;
}

const { methods } = KVService;

export const PUT: WriteMethod<PutRequest, PutResponse> = {
  method: methods.put,
  kind: 'write',
  toTxn: (requestPut) => ({ compare: [], success: [{ requestPut }], failure: [] }),
  fromTxn: (answer) => onlyResponse(answer, 'responsePut'),
};

export const DELETE: WriteMethod<DeleteRangeRequest, DeleteRangeResponse> = {
  method: methods.deleteRange,
  kind: 'write',
  toTxn: (requestDeleteRange) => ({ compare: [], success: [{ requestDeleteRange }], failure: [] }),
  fromTxn: (answer) => onlyResponse(answer, 'responseDeleteRange'),
};

export const TXN: WriteMethod<TxnRequest, TxnResponse> = {
  method: methods.txn,
  kind: undefined,
  toTxn: (request) => request,
  fromTxn: (answer) => answer,
};

/** Undefined for a method that writes no keys. */
export function asWriteMethod<I extends object, O extends object>(
  method: UnaryMethod<I, O>,
): WriteMethod<I, O> | undefined {
  return [PUT, DELETE, TXN].find((write) => write.method.path === method.path) as WriteMethod<I, O> | undefined;
}

/** A write, and how the answer of its method becomes the caller's result. */
interface Write<I extends object, O extends object, R> {
  readonly method: WriteMethod<I, O>;
  readonly request: I;
  readonly finish: (answer: O) => R;
}

type Verdict<R> = { readonly result: R } | { readonly probes: readonly ResponseOp[]; readonly outcome: Outcome };

export class GuardedWrites {
  readonly scopes: GuardScopes;
  private readonly dispatcher: Dispatcher;
  private readonly timeoutMs: number;

  constructor(dispatcher: Dispatcher, scopes: GuardScopes, timeoutMs: number) {
    this.dispatcher = dispatcher;
    this.scopes = scopes;
    this.timeoutMs = timeoutMs;
  }

  /** The scope for a callback, in which `guard` is a condition of this client's writes. */
  openScope(guard: Guard, endsWithRelease: boolean): InScope {
    return this.scopes.open({ client: this, guard, endsWithRelease });
  }

  /** Aborted when the present scope refuses this client's writes. */
  holdSignal(): AbortSignal {
    const own = this.scopes.current().filter(({ client }) => client === this);
    return AbortSignal.any(
      own.map(({ guard, endsWithRelease }) => (endsWithRelease ? guard.unreleasedEndSignal : guard.endSignal)),
    );
  }

  /**
   * @param guard that of the handle through which the write is made; it applies besides those of the scope
   * @throws ClientError
   */
  send<I extends object, O extends object, R>(
    method: WriteMethod<I, O>,
    request: I,
    options: WriteOptions,
    finish: (answer: O) => R,
    guard?: Guard,
  ): Promise<R> {
    const isExempt = flag('unguarded', options.unguarded);
    const conditions =
      guard === undefined
        ? this.scopes.current()
        : this.scopes.currentWith({ client: this, guard, endsWithRelease: false });
    if (isExempt || conditions.length === 0 || isReadOnlyTxn(method.toTxn(request))) {
      return this.dispatcher.call(method.method, request, options, finish, true, method.kind);
    }
    const own = conditions.filter(({ client }) => client === this);
    return this.sendUnder(own, { method, request, finish }, options);
  }

  private async sendUnder<I extends object, O extends object, R>(
    conditions: readonly Condition[],
    write: Write<I, O, R>,
    options: WriteOptions,
  ): Promise<R> {
    const { method, request, finish } = write;
    if (conditions.length === 0) return await this.dispatcher.call(method.method, request, options, finish);
    this.dispatcher.check(options);
    const releasing = conditions.find(({ guard, endsWithRelease }) => endsWithRelease && guard.releasing);
    if (releasing === undefined) {
      const guards = conditions.map(({ guard }) => guard);
      return await this.sendGuarded(guards, write, options);
    }
    // The caller may reuse its buffers during the wait.
    const { input } = method.method;
    const copy = input.decode(input.encode(request));
    const timeoutMs = await this.awaitRelease(releasing.guard, options);
    return await this.sendUnder(conditions.filter(applies), { ...write, request: copy }, { ...options, timeoutMs });
  }

  /** Only the answer to a release tells whether it frees a write. Resolves with the time that the write has left. */
  private async awaitRelease(guard: Guard, { signal, timeoutMs = this.timeoutMs }: WriteOptions): Promise<number> {
    const deadlineMs = performance.now() + timeoutMs;
    const released = withTimeout(Promise.resolve(guard.releasing), timeoutMs, () => {
      const text = `the call took longer than ${timeoutMs} ms: the release of its lock has no answer`;
      throw new ClientError('DEADLINE_EXCEEDED', text, { outcome: 'not-applied', retryable: true });
    });
    await unlessAborted(released, signal, () =>
      Promise.reject(abortedError(signal as AbortSignal, 'not-applied', undefined)),
    );
    return Math.max(1, Math.ceil(deadlineMs - performance.now()));
  }

  private async sendGuarded<I extends object, O extends object, R>(
    guards: readonly Guard[],
    { method, request, finish }: Write<I, O, R>,
    options: WriteOptions,
  ): Promise<R> {
    const ended = guards.find((guard) => !guard.isHeld);
    if (ended !== undefined) throw ended.refusal('not-applied');
    const txn = method.toTxn(request);
    // Nesting takes one from the server's limit of operations, so it is avoided if there is only one branch.
    const isNested = txn.compare.length > 0;
    const guarded: TxnRequest = {
      compare: guards.map(({ comparison }) => comparison),
      success: isNested ? [{ requestTxn: txn }] : txn.success,
      failure: guards.map(({ probe }) => probe),
    };
    const verdictOf = (answer: TxnResponse, outcome: Outcome): Verdict<R> =>
      answer.succeeded
        ? { result: finish(method.fromTxn(isNested ? onlyResponse(answer, 'responseTxn') : answer)) }
        : { probes: answer.responses, outcome };
    // A restored cluster may have the same key, but not the data that the holder has read. All holds share one history.
    const { signal, unlink } = linkSignals(options.signal, guards[0]?.history);
    const sent = this.dispatcher.call(methods.txn, guarded, { ...options, signal }, verdictOf);
    for (const guard of guards) guard.track(sent);
    const verdict = await sent.finally(unlink);
    if ('result' in verdict) return verdict.result;
    const { probes, outcome } = verdict;
    const [lost] = guards.filter((guard, at) => !guard.confirm(probes[at]?.responseRange?.kvs[0]?.createRevision));
    throw (lost as Guard).refusal(outcome);
  }
}

/** The response of an operation has no complete header of its own. */
function onlyResponse<Kind extends keyof ResponseOp>(
  { header, responses }: TxnResponse,
  kind: Kind,
): NonNullable<ResponseOp[Kind]> {
  const response = responses[0]?.[kind];
  if (response === undefined) throw new TypeError(`the answer to a transaction has no ${kind}`);
  return { ...response, header };
}
