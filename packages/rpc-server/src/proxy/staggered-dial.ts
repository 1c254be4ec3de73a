/**
 * Dials members in their order of preference, and keeps the first that answers. An address that nobody has any more gives
 * no answer at all, so the next dial begins while the earlier ones still wait.
 */

/** Long enough for a near member to answer first, also if it is busy. */
const HEAD_START_MS = 500;

export interface Dialling {
  destroy(): unknown;
}

/** A dial reports its end with one of these, but not before it has been returned. */
export interface DialEnd {
  /** Destroys all other dials. */
  answered(): void;
  failed(): void;
}

/** `destroy` of the result ends all dials, and the connection that was kept. `onNone` is not called after that. */
export function dialStaggered(
  targets: readonly URL[],
  dial: (target: URL, end: DialEnd) => Dialling,
  onNone: () => void,
): Dialling {
  const open = new Map<DialEnd, Dialling>();
  const untried = targets.values();
  let timer: NodeJS.Timeout | undefined;
  let isDecided = false;

  const keepOnly = (kept: DialEnd | null): void => {
    isDecided = true;
    clearTimeout(timer);
    for (const [end, dialling] of open) if (end !== kept) dialling.destroy();
  };
  const dialNext = (): void => {
    clearTimeout(timer);
    const { done, value: target } = untried.next();
    if (done) {
      if (open.size === 0) onNone();
      return;
    }
    const end: DialEnd = {
      answered: () => keepOnly(end),
      failed: () => {
        if (!isDecided && open.delete(end)) dialNext();
      },
    };
    open.set(end, dial(target, end));
    timer = setTimeout(dialNext, HEAD_START_MS);
  };
  dialNext();
  return { destroy: () => keepOnly(null) };
}
