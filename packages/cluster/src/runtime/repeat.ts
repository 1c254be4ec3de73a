/**
 * Periodic work of a member. It is done on the ticks of the node, so that an idle process wakes once for all of it. If
 * ticks are too rare for the work, it has a timer of its own.
 */
import type { RaftNodeEvents } from '@understudy/raft-node';

/** The parts of a member that `repeat` needs. */
export interface TickSource {
  readonly node: {
    on(event: 'tick', listener: (...args: RaftNodeEvents['tick']) => void): unknown;
    off(event: 'tick', listener: (...args: RaftNodeEvents['tick']) => void): unknown;
  };
  /** The time between two ticks. */
  readonly config: { readonly heartbeatIntervalMs: number };
}

/** Tolerance for timer jitter: work that is due within this time runs now, not a whole tick later. */
const EARLY_MS = 5;

/**
 * Calls `work` at the first tick after each `intervalMs`, or after exactly that if ticks are further apart. The
 * returned function cancels the work.
 */
export function repeat({ node, config }: TickSource, intervalMs: number, work: () => void): () => void {
  if (intervalMs < config.heartbeatIntervalMs) {
    const timer = setInterval(work, intervalMs);
    return () => clearInterval(timer);
  }
  let dueAtMs = performance.now() + intervalMs;
  const onTick = (): void => {
    const nowMs = performance.now();
    if (nowMs + EARLY_MS < dueAtMs) return;
    dueAtMs = nowMs + intervalMs;
    work();
  };
  node.on('tick', onTick);
  return () => node.off('tick', onTick);
}

/** A call that is later than this was held up: by a pause of the process, or by a very long turn. */
const MAX_STEP_INTERVALS = 2.5;

/** Like `repeat`; `work` gets the time since its last call, without the time in which the process stood still. */
export function repeatWithTime(source: TickSource, intervalMs: number, work: (elapsedMs: number) => void): () => void {
  let calledAtMs = performance.now();
  return repeat(source, intervalMs, () => {
    const nowMs = performance.now();
    const elapsedMs = Math.min(nowMs - calledAtMs, MAX_STEP_INTERVALS * intervalMs);
    calledAtMs = nowMs;
    work(elapsedMs);
  });
}
