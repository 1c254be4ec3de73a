/** Limits the rate of a pass of the scrubber. */
import { type Context, pause } from './context.js';

export interface Pace {
  afterRecord(bytes: number): Promise<void> | undefined;
  /** After a file of the ordered store, or some hundred of its keys. */
  afterStep(): Promise<void> | undefined;
}

/** A slow pass reads 64 records or 4 MiB a second. */
const RECORD_MS = 1000 / 64;
const BYTE_MS = 1000 / (4 * 1024 * 1024);
/** It sleeps in pieces of this length, so that an idle process wakes rarely. */
const SLEEP_MS = 250;
const STEP_MS = 20;
/** The pass of a small state is stretched to this share of the interval, by at most this factor. */
const LEAST_SHARE = 1 / 24;
const MAX_STRETCH = 16;
/** A fast pass works and rests in turns of this length. */
const FAST_TURN_MS = 5;

/** Pauses are shorter for a state that would otherwise take more than half of the interval, and longer for a small one. */
export function pauseScale({ records, bytes }: { records: number; bytes: number }, intervalMs: number): number {
  const passesAnInterval = intervalMs / (records * RECORD_MS + bytes * BYTE_MS);
  return Math.min(passesAnInterval / 2, Math.max(1, passesAnInterval * LEAST_SHARE), MAX_STRETCH);
}

export function slowPace(context: Context, intervalMs: number): Pace {
  const scale = pauseScale(context.database.mvcc.stats(), intervalMs);
  let owedMs = 0;
  const owe = (ms: number): Promise<void> | undefined => {
    owedMs += ms * scale;
    if (owedMs < Math.max(1, SLEEP_MS * scale)) return undefined;
    const sleepMs = owedMs;
    owedMs = 0;
    return pause(context, sleepMs);
  };
  // Steps hold a view of the store, so they sleep less.
  return {
    afterRecord: (size) => owe(RECORD_MS + size * BYTE_MS),
    afterStep: () => pause(context, Math.floor(STEP_MS * Math.min(1, scale))),
  };
}

export function fastPace(context: Context): Pace {
  let beganMs = performance.now();
  const rest = async (): Promise<void> => {
    await pause(context, FAST_TURN_MS);
    beganMs = performance.now();
  };
  const restIfDue = () => (performance.now() - beganMs < FAST_TURN_MS ? undefined : rest());
  return { afterRecord: restIfDue, afterStep: restIfDue };
}
