/**
 * Ends streams and waiting calls when their login is revoked: the password has changed, the user was deleted, or
 * authentication was disabled and enabled again. The login is checked before each message in either direction, so
 * nothing that was written after the revocation is sent.
 *
 * A token that merely expires ends nothing, nor does a change to other users that outdates a JWT: clients cannot replace
 * the token of an open stream, and etcd's do not resume a watch after such an error.
 */
import type { AuthState } from '@understudy/mvcc';
import { ElectionService, etcdErrors, LockService, type MethodDescriptor, RpcError } from '@understudy/protocol';
import type { Call, StreamHandler, StreamSink, UnaryHandler } from '@understudy/rpc-server';

/** How soon an idle call ends. */
const SWEEP_MS = 250;
/** The unary methods that may wait without a limit. They give up when their call's signal is aborted. */
const WAITING_METHODS: ReadonlySet<string> = new Set([
  LockService.methods.lock.path,
  ElectionService.methods.campaign.path,
]);

type End = (error: RpcError) => void;

export class Revocation {
  readonly #auth: () => AuthState;
  readonly #open = new WeakMap<Call, End>();
  /** The open calls that have passed a permission check. Any other has got nothing, and its service refuses it. */
  readonly #admitted = new Set<Call>();
  /** Runs while there are admitted calls. */
  #timer: NodeJS.Timeout | undefined;
  /** The auth revision at the last sweep; null if a call was admitted since. */
  #sweptAt: number | null = null;

  constructor(auth: () => AuthState) {
    this.#auth = auth;
  }

  /** Notes that the call has passed a permission check with its `identity`. */
  admitted(call: Call): void {
    if (!this.#open.has(call) || call.identity == null || this.#admitted.has(call)) return;
    this.#admitted.add(call);
    this.#sweptAt = null;
    this.#timer ??= setInterval(() => this.#sweep(), SWEEP_MS).unref();
  }

  /** Opens a stream that ends with its login. Throws what `opener` throws. */
  stream(sink: StreamSink, call: Call, opener: (sink: StreamSink, call: Call) => StreamHandler): StreamHandler {
    let handler: StreamHandler | null = null;
    const close = (): void => {
      this.#forget(call);
      handler?.onClose();
      handler = null;
    };
    const guarded: StreamSink = {
      send: (message) => this.#verify(call) && sink.send(message),
      end: (error) => {
        if (!this.#verify(call)) return;
        this.#forget(call);
        sink.end(error);
      },
    };
    this.#open.set(call, (error) => {
      // The service may be in the middle of sending.
      queueMicrotask(() => {
        if (handler !== null) sink.end(error);
        close();
      });
    });
    handler = opener(guarded, call);
    this.admitted(call);
    return {
      onMessage: (message) => {
        if (this.#verify(call)) handler?.onMessage(message);
      },
      onDrain: () => handler?.onDrain(),
      onHalfClose: () => handler?.onHalfClose(),
      onClose: close,
    };
  }

  /** Runs a call that has passed its permission check. If it may wait, it fails when its login is revoked. */
  unary(method: MethodDescriptor, request: object, call: Call, handler: UnaryHandler): Promise<object> {
    const isGuarded = call.identity != null && WAITING_METHODS.has(method.path);
    return isGuarded ? this.#untilRevoked(request, call, handler) : handler(request, call);
  }

  async #untilRevoked(request: object, call: Call, handler: UnaryHandler): Promise<object> {
    const revoked = new AbortController();
    const signal = call.signal === undefined ? revoked.signal : AbortSignal.any([call.signal, revoked.signal]);
    const verify = (): boolean => this.#verify(call);
    this.#open.set(call, (error) => revoked.abort(error));
    this.admitted(call);
    try {
      return await handler(request, {
        ...call,
        // The handler reads this just before it grants a lock, which may be ahead of the next sweep.
        get signal() {
          verify();
          return signal;
        },
      });
    } catch (error) {
      throw revoked.signal.aborted ? revoked.signal.reason : error;
    } finally {
      this.#forget(call);
    }
  }

  /** Ends the call if its login is revoked. Returns whether it is still open. */
  #verify(call: Call): boolean {
    const end = this.#open.get(call);
    if (end === undefined) return false;
    const refusal = this.#admitted.has(call) ? refusalOf(call, this.#auth()) : null;
    if (refusal === null) return true;
    this.#forget(call);
    end(refusal);
    return false;
  }

  #sweep(): void {
    const { enabled, revision } = this.#auth();
    if (!enabled || revision === this.#sweptAt) return;
    this.#sweptAt = revision;
    for (const call of this.#admitted) this.#verify(call);
  }

  #forget(call: Call): void {
    if (this.#admitted.delete(call) && this.#admitted.size === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
    this.#open.delete(call);
  }
}

function refusalOf({ identity, token }: Call, auth: AuthState): RpcError | null {
  if (!auth.enabled || identity == null) return null;
  // A certificate does not depend on the password.
  if (!token) return auth.user(identity.user) === undefined ? RpcError.from(etcdErrors.permissionDenied) : null;
  return auth.stillProven(identity.user, identity.revision) ? null : RpcError.from(etcdErrors.invalidAuthToken);
}
