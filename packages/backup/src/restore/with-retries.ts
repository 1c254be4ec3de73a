import { setTimeout } from 'node:timers/promises';
import { hasCode } from '../backup-error.js';

const PAUSES_MS = [100, 500, 1000, 2000, 4000, 8000, 15_000];

/** Retries for half a minute while the store is unavailable, which outlasts a restart of its server. */
export async function withRetries<T>(read: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (const pauseMs of PAUSES_MS) {
    try {
      return await read();
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error;
    }
    await setTimeout(pauseMs, undefined, { signal });
  }
  return read();
}
