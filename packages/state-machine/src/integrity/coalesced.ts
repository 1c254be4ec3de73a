/**
 * Runs `work` one at a time. Each call settles with a run that begins after it, and all calls during a run share the
 * next one.
 */
export function coalesced(work: () => Promise<void>): () => Promise<void> {
  let running: Promise<void> = Promise.resolve();
  let next: Promise<void> | null = null;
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
