// Puts one listener on a caller's signal, however many calls share it, since Node warns of more than a few listeners. The
// listener is removed with the last callback: a combined signal stays in memory as long as it has a listener.

interface Callbacks {
  readonly set: Set<() => void>;
  readonly fire: () => void;
}

/** For a signal whose reason nobody reads: the default is an exception, whose stack trace is expensive. */
export const ENDED = 'ended';

const callbacksBySignal = new WeakMap<AbortSignal, Callbacks>();

/**
 * Calls back when the signal is aborted. Like a listener, the callback never runs if the signal is aborted already.
 * @returns a function that removes the callback
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined) return () => {};
  const callbacks = callbacksBySignal.get(signal) ?? listen(signal);
  const { set, fire } = callbacks;
  set.add(callback);
  return () => {
    if (!set.delete(callback) || set.size > 0 || callbacksBySignal.get(signal) !== callbacks) return;
    callbacksBySignal.delete(signal);
    signal.removeEventListener('abort', fire);
  };
}

function listen(signal: AbortSignal): Callbacks {
  const set = new Set<() => void>();
  const fire = (): void => {
    callbacksBySignal.delete(signal);
    for (const callback of set) callback();
  };
  const callbacks = { set, fire };
  callbacksBySignal.set(signal, callbacks);
  signal.addEventListener('abort', fire, { once: true });
  return callbacks;
}

/**
 * Settles like `work`, unless the signal is aborted first: then it settles with what `whenAborted` returns, and by default
 * rejects with the signal's reason. The work continues.
 */
export function unlessAborted<T, Fallback = never>(
  work: Promise<T>,
  signal: AbortSignal | undefined,
  whenAborted: () => Fallback | Promise<Fallback> = () => Promise.reject(signal?.reason),
): Promise<T | NoInfer<Fallback>> {
  return new Promise((resolve, reject) => {
    const abort = (): void => resolve(whenAborted());
    if (signal?.aborted) abort();
    const unlisten = onAbort(signal, abort);
    work.finally(unlisten).then(resolve, reject);
  });
}

export interface LinkedSignal {
  readonly signal: AbortSignal;
  readonly abort: (reason?: unknown) => void;
  /** Removes the listeners from the source signals; call it when the work is done. */
  readonly unlink: () => void;
}

/**
 * A signal that is aborted with any of the others. The sources of an `AbortSignal.any` signal keep a reference to it,
 * and may live as long as the process; this one can be unlinked from them.
 */
export function linkSignals(...sources: readonly (AbortSignal | undefined)[]): LinkedSignal {
  const link = new AbortController();
  const unlisten: (() => void)[] = [];
  for (const source of sources) {
    if (source?.aborted === true) link.abort(source.reason);
    else if (source !== undefined) unlisten.push(onAbort(source, () => link.abort(source.reason)));
  }
  const unlink = (): void => {
    for (const each of unlisten) each();
  };
  return { signal: link.signal, abort: (reason) => link.abort(reason), unlink };
}

/**
 * A function, so that the signal is read again after each wait: the compiler assumes that a property has not changed.
 */
export function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/**
 * Makes `aborted` and `throwIfAborted` of the signal call `check` first, which may abort it. A timer is not enough for a
 * deadline: after a blocked event loop, the code that was blocked continues before any timer fires.
 */
export function checkedOnRead(signal: AbortSignal, check: () => void): AbortSignal {
  const isAborted = (): boolean => Reflect.get(AbortSignal.prototype, 'aborted', signal);
  let checking = false;
  const aborted = (): boolean => {
    if (checking || isAborted()) return isAborted();
    checking = true;
    try {
      check();
    } finally {
      checking = false;
    }
    return isAborted();
  };
  const throwIfAborted = (): void => {
    if (aborted()) throw signal.reason;
  };
  return Object.defineProperties(signal, { aborted: { get: aborted }, throwIfAborted: { value: throwIfAborted } });
}
