/**
 * Runs `work` one at a time. Each call settles with a run that begins after it, and all calls during a run share the
 * next one.
 */
export function coalesced<Result>(work: () => Promise<Result>): () => Promise<Result> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<Result> | null = null;
  return () => {
    if (next !== null) return next;
    next = running.then(() => {
      next = null;
      return work();
    });
    running = next.catch(() => undefined);
    return next;
  };
}
